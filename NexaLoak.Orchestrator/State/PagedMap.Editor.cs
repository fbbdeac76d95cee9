namespace NexaLoak.Orchestrator.Fleet;

internal sealed partial class PagedMap<TKey, TValue>
{
    private const int PageSize = 128;

    /// <summary>Starts a batch of changes.</summary>
    public Editor Edit() => new(this);

    /// <summary>The map with one more entry.</summary>
    public PagedMap<TKey, TValue> Add(TKey key, TValue value) => AddRange([new(key, value)]);

    /// <summary>The map with more entries.</summary>
    /// <exception cref="ArgumentException">The map has one of the keys.</exception>
    public PagedMap<TKey, TValue> AddRange(IEnumerable<KeyValuePair<TKey, TValue>> entries) =>
        SetItems(entries.Select(entry => ContainsKey(entry.Key) ? throw new ArgumentException($"The key {entry.Key} exists.") : entry));

    /// <summary>The map with an entry added or replaced.</summary>
    public PagedMap<TKey, TValue> SetItem(TKey key, TValue value) => SetItems([new(key, value)]);

    /// <summary>The map with entries added or replaced; the same instance if nothing changes.</summary>
    public PagedMap<TKey, TValue> SetItems(IEnumerable<KeyValuePair<TKey, TValue>> entries)
    {
        Editor editor = Edit();
        foreach ((TKey key, TValue value) in entries)
        {
            editor.Set(key, value);
        }

        return editor.Commit();
    }

    /// <summary>The map without these keys; the same instance if it has none of them.</summary>
    public PagedMap<TKey, TValue> RemoveRange(IEnumerable<TKey> keys)
    {
        Editor editor = Edit();
        foreach (TKey key in keys)
        {
            editor.Remove(key);
        }

        return editor.Commit();
    }

    /// <summary>A batch of changes, which copies each page at most once. Not thread-safe.</summary>
    internal sealed class Editor(PagedMap<TKey, TValue> basis)
    {
        private readonly HashSet<List<KeyValuePair<TKey, TValue>>> _copied = [];
        private PagedMap<TKey, TValue> _basis = basis;
        private List<List<KeyValuePair<TKey, TValue>>> _pages = basis._pages;
        private int _count = basis.Count;
        private ulong _digest = basis.Digest;

        /// <summary>Adds or replaces an entry.</summary>
        public void Set(TKey key, TValue value)
        {
            (int page, int slot) = _basis.Locate(_pages, key);
            if (slot >= 0)
            {
                if (!EqualityComparer<TValue>.Default.Equals(_pages[page][slot].Value, value))
                {
                    _digest += _basis._digestOf(key, value) - _basis._digestOf(key, _pages[page][slot].Value);
                    Writable(page)[slot] = new(key, value);
                }

                return;
            }

            List<KeyValuePair<TKey, TValue>> entries = Writable(page);
            entries.Insert(~slot, new(key, value));
            _count++;
            _digest += _basis._digestOf(key, value);
            if (entries.Count == PageSize)
            {
                // Keys that arrive in ascending order leave full pages behind.
                int kept = page == _pages.Count - 1 && ~slot == PageSize - 1 ? ~slot : PageSize / 2;
                _pages.Insert(page + 1, entries[kept..]);
                entries.RemoveRange(kept, PageSize - kept);
            }
        }

        /// <summary>Removes an entry, if it exists.</summary>
        public void Remove(TKey key)
        {
            (int page, int slot) = _basis.Locate(_pages, key);
            if (slot < 0)
            {
                return;
            }

            List<KeyValuePair<TKey, TValue>> entries = Writable(page);
            _digest -= _basis._digestOf(key, entries[slot].Value);
            entries.RemoveAt(slot);
            _count--;
            if (entries.Count == 0)
            {
                _pages.RemoveAt(page);
            }
            else if (page > 0 && _pages[page - 1].Count + entries.Count <= PageSize / 2)
            {
                Writable(page - 1).AddRange(entries);
                _pages.RemoveAt(page);
            }
        }

        /// <summary>The map with the changes so far.</summary>
        public PagedMap<TKey, TValue> Commit()
        {
            foreach (List<KeyValuePair<TKey, TValue>> page in _copied)
            {
                page.TrimExcess();
            }

            _copied.Clear();
            return _basis = _pages == _basis._pages ? _basis : new(_basis, _pages, _count, _digest);
        }

        private List<KeyValuePair<TKey, TValue>> Writable(int page)
        {
            if (_pages == _basis._pages || _pages.Count == 0)
            {
                _pages =
                    _pages.Count == 0
                        ?
                        [
                            [],
                        ]
                        : [.. _pages];
            }

            if (!_copied.Contains(_pages[page]))
            {
                var copy = new List<KeyValuePair<TKey, TValue>>(_pages[page].Count + 4);
                copy.AddRange(_pages[page]);
                _copied.Add(_pages[page] = copy);
            }

            return _pages[page];
        }
    }
}
