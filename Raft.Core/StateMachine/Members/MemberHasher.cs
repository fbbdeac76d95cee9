using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using static Raft.Core.Consensus.ElectionTimer;

namespace Raft.Core.StateMachine.Members;

/// <summary>
/// Adds JSON documents to a <see cref="MemberChecksum"/>, without keeping them. The algorithm is part of the wire and disk formats.
/// </summary>
internal sealed class MemberHasher(JsonLayout layout)
{
    private static readonly JsonReaderOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    /// <summary>Receives what is not part of the state.</summary>
    private readonly MemberChecksum _ignored = new();
    private Container[] _open = new Container[4];
    private int _depth;
    private ulong _location;
    private byte[] _unread = [];
    private int _unreadLength;
    private JsonReaderState _state = new(AnyDepth);

    public MemberChecksum Root { get; } = new();

    /// <summary>The JSON had properties that <see cref="Root"/> does not list: computed ones, or those of a custom converter.</summary>
    public bool HasUnlistedMembers { get; private set; }

    /// <param name="json">A whole document.</param>
    /// <param name="location">Distinguishes it from the other documents.</param>
    /// <exception cref="JsonException">The bytes are not JSON.</exception>
    public void AddDocument(ReadOnlySpan<byte> json, ulong location)
    {
        (_depth, _location) = (0, Mix(location));
        var reader = new Utf8JsonReader(json, AnyDepth);
        Read(ref reader);
    }

    /// <summary>Adds the next bytes of the only document.</summary>
    /// <exception cref="JsonException">The bytes are not JSON.</exception>
    public void Append(ReadOnlySpan<byte> json, bool isLast = false)
    {
        int length = _unreadLength + json.Length;
        if (length > _unread.Length)
        {
            Array.Resize(ref _unread, Math.Max(length, 2 * _unread.Length));
        }

        json.CopyTo(_unread.AsSpan(_unreadLength));
        var reader = new Utf8JsonReader(_unread.AsSpan(0, length), isLast, _state);
        Read(ref reader);
        (_state, _unreadLength) = (reader.CurrentState, length - (int)reader.BytesConsumed);
        _unread.AsSpan(length - _unreadLength, _unreadLength).CopyTo(_unread);
    }

    private static ulong HashOf(ref Utf8JsonReader reader)
    {
        ReadOnlySpan<byte> text = reader.ValueIsEscaped ? Encoding.UTF8.GetBytes(reader.GetString()!) : reader.ValueSpan;
        ulong hash = ((ulong)text.Length << 8) | (byte)reader.TokenType;
        for (; text.Length >= sizeof(ulong); text = text[sizeof(ulong)..])
        {
            hash = Mix(hash) ^ BinaryPrimitives.ReadUInt64LittleEndian(text);
        }

        ulong rest = 0;
        foreach (byte next in text)
        {
            rest = (rest << 8) | next;
        }

        return Mix(Mix(hash) ^ rest);
    }

    private static JsonMember? FindMember(ref Utf8JsonReader reader, ref Container parent)
    {
        JsonMember[] members = parent.Layout.Members!;
        for (int i = 0; i < members.Length; i++)
        {
            // Members usually come in the order of their declaration.
            JsonMember member = members[(parent.KnownMembers + i) % members.Length];
            if (
                reader.ValueTextEquals(member.JsonName)
                || (parent.Layout.IgnoresCase && Ascii.EqualsIgnoreCase(reader.ValueSpan, member.JsonName))
            )
            {
                parent.KnownMembers++;
                return member;
            }
        }

        return null;
    }

    private void Read(ref Utf8JsonReader reader)
    {
        while (reader.Read())
        {
            switch (reader.TokenType)
            {
                case JsonTokenType.PropertyName:
                    ReadName(ref reader, ref _open[_depth - 1]);
                    break;
                case JsonTokenType.StartObject or JsonTokenType.StartArray:
                    Open(reader.TokenType);
                    break;
                case JsonTokenType.EndObject or JsonTokenType.EndArray:
                    Close(ref _open[--_depth]);
                    break;
                default:
                    ReadScalar(ref reader);
                    break;
            }
        }
    }

    private void ReadName(ref Utf8JsonReader reader, ref Container parent)
    {
        ulong key = HashOf(ref reader);
        ref Place next = ref parent.Next;
        next = parent.Inside(key, key, positions: 0);
        if (parent.Layout.Members is null)
        {
            HasUnlistedMembers |= next.IsOptional = parent.Layout.Item is null;
        }
        else if (parent.Layout.Discriminator is { } discriminator && reader.ValueTextEquals(discriminator))
        {
            next.IsDiscriminator = true;
        }
        else if (FindMember(ref reader, ref parent) is { } member)
        {
            HasUnlistedMembers |= member.IsComputed;
            next.Target = member.IsComputed ? _ignored : parent.MemberNamed(member.Name, isUnknown: false);
            next.Layout = member.IsComputed ? JsonLayout.Opaque : member.Layout;
            (next.IsMember, next.Default) = (true, member.Default);
        }
        else if (!parent.Layout.HasExtensionData)
        {
            (next.Target, next.IsMember) = (parent.MemberNamed(reader.GetString()!, isUnknown: true), true);
        }
    }

    private void ReadScalar(ref Utf8JsonReader reader)
    {
        Place place = NextPlace();
        if (place.IsDiscriminator)
        {
            ref Container parent = ref _open[_depth - 1];
            string name = reader.TokenType == JsonTokenType.String ? reader.GetString()! : Encoding.UTF8.GetString(reader.ValueSpan);
            parent.Layout = parent.Layout.Derived.GetValueOrDefault(name, parent.Layout);
        }

        bool isEmpty = reader.TokenType is JsonTokenType.Null or JsonTokenType.False || reader.ValueSpan is [] or [(byte)'0'];
        ulong hash = HashOf(ref reader);
        Add(place, hash, whole: hash, isEmpty, isContainer: false);
    }

    private void Open(JsonTokenType kind)
    {
        Place place = NextPlace();
        MemberChecksum owner = place.Target;
        foreach (ref readonly Container outer in _open.AsSpan(0, _depth))
        {
            // All levels of a recursive type share their members, so that the checksum does not grow with the state.
            owner = outer.Place.Layout == place.Layout ? outer.Owner : owner;
        }

        if (_depth == _open.Length)
        {
            Array.Resize(ref _open, 2 * _depth);
        }

        _open[_depth++] = new Container
        {
            Kind = kind,
            Place = place,
            Layout = place.Layout,
            Owner = owner,
        };
    }

    private void Close(ref Container closed)
    {
        closed.Owner.LacksMember |= closed.KnownMembers < closed.Layout.Members?.Length;
        Add(closed.Place, (ulong)closed.Kind, Mix(closed.Whole + (ulong)closed.Kind), isEmpty: closed.Count == 0, isContainer: true);
    }

    private Place NextPlace()
    {
        if (_depth == 0)
        {
            return new Place
            {
                Layout = layout,
                Target = Root,
                Location = _location,
                IsMember = true,
            };
        }

        ref Container parent = ref _open[_depth - 1];
        return parent.Kind == JsonTokenType.StartObject ? parent.Next
            : parent.Layout.IsOrdered ? parent.Inside(key: 1, position: 1 + parent.Count, positions: 1)
            : parent.Inside(key: 1, position: 1, positions: 0);
    }

    private void Add(in Place place, ulong hash, ulong whole, bool isEmpty, bool isContainer)
    {
        MemberChecksum target = place.Target;
        if (target == _ignored || (place.IsOptional && isEmpty))
        {
            return;
        }

        target.Values += Mix(place.Location ^ hash);
        target.Order += Mix(place.OrderedLocation ^ hash);
        target.Positions += place.Positions;
        if (place.IsMember)
        {
            MemberContent content =
                whole == place.Default || (isEmpty && (isContainer || place.Default is null)) ? MemberContent.Default
                : place.Default is null && !(isContainer && target.IsUnknown) ? MemberContent.Constant
                : MemberContent.Data;
            target.Add(whole, content);
        }

        if (_depth > 0)
        {
            ref Container parent = ref _open[_depth - 1];
            parent.Whole += Mix(Mix(place.Key) ^ whole);
            parent.Count++;
        }
    }

    /// <summary>Where a value stands in its document.</summary>
    private struct Place
    {
        public JsonLayout Layout;
        public MemberChecksum Target;

        /// <summary>The hash of its name or dictionary key.</summary>
        public ulong Key;

        /// <summary>The hash of all names and keys that lead to it.</summary>
        public ulong Location;

        /// <summary>The same with the positions in lists, of which there are <see cref="Positions"/>.</summary>
        public ulong OrderedLocation;
        public ulong Positions;
        public ulong? Default;

        /// <summary>It is a whole value of <see cref="Target"/>, not an item of one.</summary>
        public bool IsMember;
        public bool IsDiscriminator;

        /// <summary>A custom converter's property. It may be a new member, so it counts only if it is not empty.</summary>
        public bool IsOptional;
    }

    /// <summary>An object or array whose end has not been read.</summary>
    private struct Container
    {
        public JsonTokenType Kind;
        public Place Place;
        public Place Next;
        public JsonLayout Layout;
        public MemberChecksum Owner;
        public ulong Whole;
        public ulong Count;
        public int KnownMembers;

        public readonly Place Inside(ulong key, ulong position, ulong positions) =>
            new()
            {
                Layout = Layout.Item ?? JsonLayout.Opaque,
                Target = Place.Target,
                Key = key,
                Location = Mix(Place.Location + key),
                OrderedLocation = Mix(Place.OrderedLocation + position),
                Positions = Place.Positions + positions,
            };

        public readonly MemberChecksum MemberNamed(string name, bool isUnknown) =>
            Owner.Members.TryGetValue(name, out MemberChecksum? member) ? member : Owner.Members[name] = new() { IsUnknown = isUnknown };
    }
}
