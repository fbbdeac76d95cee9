using System.Buffers;
using System.Collections;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.StateMachine.Shapes;

namespace Raft.Core.StateMachine.Pieces;

/// <summary>
/// Verifies the JSON of an immutable state while it is written. When a collection at any depth has enough text, its items are read back,
/// compared with the originals, and dropped. A placeholder then stands for it in its owner's text, which is verified in the same way.
/// </summary>
/// <remarks>
/// A failure does not prove that the snapshot is wrong: a constructor may copy a collection, for example. The caller then verifies the
/// whole state at once, which also reports the cause.
/// </remarks>
internal sealed class PieceCheck(object state, SnapshotReader reader, int pieceBytes, CancellationToken cancellationToken)
{
    /// <summary>The limit for text that has no collection to cut.</summary>
    private const int MaxBytes = 256 << 20;

    private static readonly SearchValues<byte> Delimiters = SearchValues.Create("\"{[,]}"u8);

    /// <summary>The verified collections whose numbers are in the text, in its order.</summary>
    private readonly List<(int Position, object Original)> _placeholders = [];

    /// <summary>The JSON so far, without what is verified.</summary>
    private byte[] _text = [];
    private int _length;
    private Container[] _open = new Container[4];
    private int _depth;
    private bool _isInString;
    private bool _isEscaped;
    private bool _hasFailed;

    public void Append(ReadOnlySpan<byte> json)
    {
        try
        {
            _hasFailed = _hasFailed || (long)_length + json.Length > MaxBytes || !Scan(json);
        }
        catch (Exception error) when (error is not (OperationCanceledException or OutOfMemoryException))
        {
            _hasFailed = true;
        }
    }

    /// <summary>Verifies the rest of the text. Returns false if the whole state must be verified.</summary>
    public bool Finish()
    {
        try
        {
            if (_hasFailed || _depth > 0)
            {
                return false;
            }

            if (_open[0].Part is { IsCollection: true })
            {
                return true;
            }

            List<object> verified = TakePlaceholders(after: 0);
            object? restored = reader.ReadPiece(_text.AsSpan(0, _length), reader.Type.Type, isRoot: true, verified);
            return Matches(new(state, reader.Type, cancellationToken, verified), new(restored, reader.Type, cancellationToken, verified));
        }
        catch (Exception error) when (error is not (OperationCanceledException or OutOfMemoryException))
        {
            return false;
        }
    }

    /// <summary>Scalars have value equality, so a dictionary of them seldom needs the slower fingerprints.</summary>
    private static bool HasEqualScalars(object restored, StatePart part) =>
        SupportedTypes.IsScalar(part.Info.ElementType!)
        && restored is IDictionary pairs
        && pairs.Count == part.Items.Count
        && part.Items.TrueForAll(item => pairs[item.Key]?.Equals(item.Value) == true);

    /// <summary>Keys that come back as equal ones are still distinct from those of the other pieces.</summary>
    private static bool HasKeys(object restored, StatePart part) =>
        part.Info.Kind == JsonTypeInfoKind.Dictionary
            ? restored is IDictionary pairs && part.Items.TrueForAll(item => pairs.Contains(item.Key))
            : !SupportedTypes.IsKeyed(part.Info.Type)
                || ((IEnumerable)restored).Cast<object?>().ToHashSet().IsSupersetOf(part.Items.Select(static item => item.Value));

    private bool Scan(ReadOnlySpan<byte> json)
    {
        // The text gets the bytes before a delimiter only when they are needed, which is seldom.
        for (int i = FindDelimiter(json, 0); i < json.Length; i = FindDelimiter(json, i + 1))
        {
            int position = _length + i;
            if (json[i] is (byte)'{' or (byte)'[')
            {
                Open(position);
                continue;
            }

            ref Container current = ref _open[_depth - 1];
            bool isLast = json[i] != ',';
            current.Count++;
            if (isLast ? current.Part is { IsCollection: true } : position - current.Start >= pieceBytes && current.MayBeCut)
            {
                Add(json[..i]);
                json = json[i..];
                i = 0;
                if (Resolve(_depth - 1) is { IsCollection: true })
                {
                    if (!Cut(ref current, isLast))
                    {
                        return false;
                    }

                    json = json[1..];
                    i = -1;
                }
            }

            current.ItemStart = _length + i + 1;
            _depth -= isLast ? 1 : 0;
        }

        Add(json);
        return true;
    }

    /// <summary>The next bracket or comma outside of strings; the length if there is none.</summary>
    private int FindDelimiter(ReadOnlySpan<byte> json, int i)
    {
        for (; i < json.Length; i++)
        {
            if (_isEscaped)
            {
                _isEscaped = false;
                continue;
            }

            int skipped = _isInString ? json[i..].IndexOfAny((byte)'"', (byte)'\\') : json[i..].IndexOfAny(Delimiters);
            if (skipped < 0)
            {
                break;
            }

            i += skipped;
            if (json[i] == '"')
            {
                _isInString = !_isInString;
            }
            else if (!(_isEscaped = _isInString))
            {
                return i;
            }
        }

        return json.Length;
    }

    private void Open(int position)
    {
        if (_depth == _open.Length)
        {
            Array.Resize(ref _open, 2 * _depth);
        }

        _open[_depth++] = new Container { Start = position, ItemStart = position + 1 };
    }

    private void Add(ReadOnlySpan<byte> json)
    {
        if (_length + json.Length > _text.Length)
        {
            Array.Resize(ref _text, Math.Max(_length + json.Length, 2 * _text.Length));
        }

        json.CopyTo(_text.AsSpan(_length));
        _length += json.Length;
    }

    /// <summary>Finds the part of the state that an open container stands for.</summary>
    private StatePart? Resolve(int depth)
    {
        ref Container container = ref _open[depth];
        if (!container.IsResolved)
        {
            container.IsResolved = true;
            container.Part =
                depth == 0
                    ? StatePart.OfRoot(state, reader)
                    : Resolve(depth - 1) switch
                    {
                        null => null,
                        { IsCollection: true } collection => collection.OfItem(_open[depth - 1].Count),
                        var owner => owner.OfProperty(ReadName(_open[depth - 1].ItemStart)),
                    };
        }

        return container.Part;
    }

    private string ReadName(int position)
    {
        var name = new Utf8JsonReader(_text.AsSpan(position.._length), isFinalBlock: false, state: default);
        name.Read();
        return name.GetString()!;
    }

    /// <summary>Verifies the items of the innermost container, and removes them from the text.</summary>
    private bool Cut(ref Container container, bool isLast)
    {
        StatePart part = container.Part!;
        ReadOnlySpan<byte> empty = part.Info.Kind == JsonTypeInfoKind.Dictionary ? "{}"u8 : "[]"u8;
        Add(empty[1..]);
        List<object> verified = TakePlaceholders(after: container.Start);
        object restored = reader.ReadPiece(_text.AsSpan(container.Start.._length), part.Info.Type, isRoot: false, verified)!;
        if (!part.TryRead(container.Count) || !(HasEqualScalars(restored, part) || (HasKeys(restored, part) && HasFingerprint())))
        {
            return false;
        }

        part.Items.Clear();
        (container.Count, _length) = (0, container.Start + 1);
        if (isLast && _depth > 1)
        {
            _length = container.Start;
            AddPlaceholder(part, _open[_depth - 2], empty);
        }

        return !(isLast && part.TryRead(1));

        bool HasFingerprint() => Matches(Fingerprint(part.Items), Fingerprint(StateFingerprint.ListItems(restored, part.Info)));

        StateFingerprint Fingerprint(IEnumerable<DictionaryEntry> items) => new(items, part.Member, part.Info, verified, cancellationToken);
    }

    private void AddPlaceholder(StatePart collection, in Container parent, ReadOnlySpan<byte> empty)
    {
        if (parent.Part is { IsCollection: true, Items: var items })
        {
            // No constructor sees it, so it can be empty on both sides.
            items[parent.Count] = items[parent.Count] with { Value = JsonSerializer.Deserialize(empty, collection.Info) };
            Add(empty);
            return;
        }

        _placeholders.Add((_length, collection.Value));
        Add(Encoding.ASCII.GetBytes((_placeholders.Count - 1).ToString(CultureInfo.InvariantCulture)));
    }

    /// <summary>Removes the placeholders after a position. If there are any, returns all originals by their numbers.</summary>
    private List<object> TakePlaceholders(int after)
    {
        List<object> originals = _placeholders is [.., var last] && last.Position > after ? _placeholders.ConvertAll(p => p.Original) : [];
        _placeholders.RemoveAll(placeholder => placeholder.Position > after);
        return originals;
    }

    private bool Matches(StateFingerprint original, StateFingerprint restored) => reader.Compare(original, restored) is null;

    /// <summary>An object or array whose end has not been written.</summary>
    private struct Container
    {
        /// <summary>The position of its bracket in the text.</summary>
        public int Start;

        /// <summary>The position of its current property or item.</summary>
        public int ItemStart;

        /// <summary>The complete items that the text has.</summary>
        public int Count;
        public bool IsResolved;
        public StatePart? Part;

        public readonly bool MayBeCut => !IsResolved || Part is { IsCollection: true };
    }
}
