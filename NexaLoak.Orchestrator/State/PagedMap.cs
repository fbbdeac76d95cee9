using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>
/// An immutable sorted map for the large tables of the state. Entries are stored in pages that versions share, so an entry needs no object
/// of its own, and <see cref="ChangesSince"/> reads only the pages that differ. The immutable collections of .NET offer neither.
/// </summary>
internal sealed partial class PagedMap<TKey, TValue> : IReadOnlyDictionary<TKey, TValue>
    where TKey : notnull
{
    private readonly IComparer<TKey> _order;
    private readonly Func<TKey, TValue, ulong> _digestOf;

    // In ascending order. No page is empty.
    private readonly List<Page> _pages;

    /// <summary>Creates an empty map.</summary>
    /// <param name="order">The order of the keys; <c>null</c> for the default.</param>
    /// <param name="digestOf">An entry's part of <see cref="Digest"/>; <c>null</c> if that is not needed.</param>
    public PagedMap(IComparer<TKey>? order = null, Func<TKey, TValue, ulong>? digestOf = null) =>
        (_order, _digestOf, _pages) = (order ?? Comparer<TKey>.Default, digestOf ?? ((_, _) => 0), []);

    private PagedMap(PagedMap<TKey, TValue> basis, List<Page> pages, int count) =>
        (_order, _digestOf, _pages, Count) = (basis._order, basis._digestOf, pages, count);

    /// <summary>
    /// The sum of the entries' digests. It depends on the content alone, and not on the order of the changes. A change computes nothing:
    /// the first reader does, for the pages that are new.
    /// </summary>
    public ulong Digest => _pages.Aggregate(0UL, (sum, page) => sum + page.Digests(_digestOf).Sum);

    /// <summary>The same with an exclusive or.</summary>
    public ulong XorDigest => _pages.Aggregate(0UL, (xor, page) => xor ^ page.Digests(_digestOf).Xor);

    /// <inheritdoc/>
    public int Count { get; }

    /// <summary>Whether there is no entry.</summary>
    public bool IsEmpty => Count == 0;

    /// <inheritdoc/>
    public IEnumerable<TKey> Keys => this.Select(entry => entry.Key);

    /// <inheritdoc/>
    public IEnumerable<TValue> Values
    {
        get
        {
            foreach (Page page in _pages)
            {
                for (int i = 0; i < page.Count; i++)
                {
                    yield return page[i].Value;
                }
            }
        }
    }

    /// <inheritdoc/>
    public TValue this[TKey key] => TryGetValue(key, out TValue? value) ? value : throw new KeyNotFoundException($"There is no key {key}.");

    /// <inheritdoc/>
    public bool ContainsKey(TKey key) => Locate(_pages, key).Slot >= 0;

    /// <inheritdoc/>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        (int page, int slot) = Locate(_pages, key);
        value = slot >= 0 ? _pages[page][slot].Value : default;
        return slot >= 0;
    }

    /// <summary>The entries whose key is not less than <paramref name="first"/>, in ascending order.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> From(TKey first)
    {
        (int page, int slot) = Locate(_pages, first);
        return From(page, slot >= 0 ? slot : ~slot);
    }

    /// <summary>The keys whose values differ from those in another version, in ascending order. A missing value is the default.</summary>
    public IEnumerable<(TKey Key, TValue? Before, TValue? After)> ChangesSince(PagedMap<TKey, TValue> known)
    {
        (int Page, int Slot) left = default,
            right = default;
        while (this != known && (left.Page < known._pages.Count || right.Page < _pages.Count))
        {
            Page? old = left.Page < known._pages.Count ? known._pages[left.Page] : null;
            Page? current = right.Page < _pages.Count ? _pages[right.Page] : null;
            if (old == current && left.Slot == right.Slot)
            {
                (left, right) = ((left.Page + 1, 0), (right.Page + 1, 0));
                continue;
            }

            int order =
                old is null ? 1
                : current is null ? -1
                : _order.Compare(old[left.Slot].Key, current[right.Slot].Key);
            KeyValuePair<TKey, TValue> before = order <= 0 ? known.Take(ref left) : default;
            KeyValuePair<TKey, TValue> after = order >= 0 ? Take(ref right) : default;
            if (order != 0 || !EqualityComparer<TValue>.Default.Equals(before.Value, after.Value))
            {
                yield return (order < 0 ? before.Key : after.Key, before.Value, after.Value);
            }
        }
    }

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => From(0, 0).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private IEnumerable<KeyValuePair<TKey, TValue>> From(int page, int slot)
    {
        for (; page < _pages.Count; page++, slot = 0)
        {
            for (; slot < _pages[page].Count; slot++)
            {
                yield return _pages[page][slot];
            }
        }
    }

    private KeyValuePair<TKey, TValue> Take(ref (int Page, int Slot) place)
    {
        KeyValuePair<TKey, TValue> entry = _pages[place.Page][place.Slot];
        place = place.Slot + 1 < _pages[place.Page].Count ? (place.Page, place.Slot + 1) : (place.Page + 1, 0);
        return entry;
    }

    // For a missing key, the slot is the complement of the one where it belongs.
    private (int Page, int Slot) Locate(List<Page> pages, TKey key, int likelyPage = int.MaxValue)
    {
        bool isLikely =
            likelyPage < pages.Count
            && _order.Compare(pages[likelyPage][0].Key, key) <= 0
            && (likelyPage == pages.Count - 1 || _order.Compare(key, pages[likelyPage + 1][0].Key) < 0);
        int page = isLikely ? likelyPage : 0;
        for (int last = isLikely ? page : pages.Count - 1; page < last; )
        {
            int middle = (page + last + 1) / 2;
            (page, last) = _order.Compare(pages[middle][0].Key, key) <= 0 ? (middle, last) : (page, middle - 1);
        }

        ReadOnlySpan<KeyValuePair<TKey, TValue>> entries = CollectionsMarshal.AsSpan(pages.Count == 0 ? null : pages[page]);
        int low = 0;
        for (int high = entries.Length - 1; low <= high; )
        {
            int middle = (low + high) / 2;
            int order = _order.Compare(entries[middle].Key, key);
            if (order == 0)
            {
                return (page, middle);
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return (page, ~low);
    }

    private sealed record PageDigests(ulong Sum, ulong Xor);

    // Only the editor that created a page changes it, and only until it commits.
    private sealed class Page(int capacity) : List<KeyValuePair<TKey, TValue>>(capacity)
    {
        private PageDigests? _digests;

        public Editor? Owner { get; set; }

        public PageDigests Digests(Func<TKey, TValue, ulong> digestOf)
        {
            if (_digests is { } known)
            {
                return known;
            }

            (ulong sum, ulong xor) = (0, 0);
            foreach ((TKey key, TValue value) in this)
            {
                ulong digest = digestOf(key, value);
                (sum, xor) = (sum + digest, xor ^ digest);
            }

            return _digests = new(sum, xor);
        }
    }
}
