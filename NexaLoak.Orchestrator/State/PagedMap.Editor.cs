using System.Runtime.InteropServices;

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
        private readonly List<Page> _copied = [];
        private PagedMap<TKey, TValue> _basis = basis;
        private List<Page> _pages = basis._pages;
        private int _count = basis.Count;

        // Keys often arrive in order.
        private int _lastPage;

        /// <summary>Adds or replaces an entry.</summary>
        public void Set(TKey key, TValue value)
        {
            (int page, int slot) = Locate(key);
            if (slot >= 0)
            {
                if (!EqualityComparer<TValue>.Default.Equals(_pages[page][slot].Value, value))
                {
                    Writable(page)[slot] = new(key, value);
                }

                return;
            }

            Page entries = Writable(page);
            entries.Insert(~slot, new(key, value));
            _count++;
            if (entries.Count == PageSize)
            {
                // Keys that arrive in ascending order leave full pages behind.
                int kept = page == _pages.Count - 1 && ~slot == PageSize - 1 ? ~slot : PageSize / 2;
                _pages.Insert(page + 1, Copy(CollectionsMarshal.AsSpan(entries)[kept..]));
                entries.RemoveRange(kept, PageSize - kept);
            }
        }

        /// <summary>Removes an entry, if it exists.</summary>
        public void Remove(TKey key)
        {
            (int page, int slot) = Locate(key);
            if (slot < 0)
            {
                return;
            }

            Page entries = Writable(page);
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
            foreach (Page page in _copied)
            {
                page.TrimExcess();
                page.Owner = null;
            }

            _copied.Clear();
            return _basis = _pages == _basis._pages ? _basis : new(_basis, _pages, _count);
        }

        private (int Page, int Slot) Locate(TKey key)
        {
            (_lastPage, int slot) = _basis.Locate(_pages, key, _lastPage);
            return (_lastPage, slot);
        }

        private Page Writable(int page)
        {
            if (_pages == _basis._pages || _pages.Count == 0)
            {
                _pages = _pages.Count == 0 ? [Copy([])] : [.. _pages];
            }

            return _pages[page].Owner == this ? _pages[page] : _pages[page] = Copy(CollectionsMarshal.AsSpan(_pages[page]));
        }

        private Page Copy(ReadOnlySpan<KeyValuePair<TKey, TValue>> entries)
        {
            var copy = new Page(entries.Length + 4) { Owner = this };
            copy.AddRange(entries);
            _copied.Add(copy);
            return copy;
        }
    }
}
