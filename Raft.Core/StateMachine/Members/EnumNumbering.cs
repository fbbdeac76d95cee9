using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.StateMachine.Shapes;

namespace Raft.Core.StateMachine.Members;

/// <summary>
/// What the numbers of a program's enums mean, which no checksum of JSON shows. It covers the declarations instead of the values in use,
/// because the log and other nodes may hold any value. Immutable, and part of the wire and disk formats.
/// </summary>
/// <remarks>
/// A member that is removed, or both renamed and renumbered, passes unless another member moves. Enums are not compared behind a custom
/// converter, or with those of the program that wrote a backup.
/// </remarks>
internal sealed class EnumNumbering
{
    private readonly List<StoredEnum> _enums;

    /// <summary>The state record is written after each batch of commands.</summary>
    private byte[]? _encoded;

    private EnumNumbering(List<StoredEnum> enums) => _enums = enums;

    public static EnumNumbering None { get; } = new([]);

    public static EnumNumbering Of(JsonSerializerOptions json, Type state, Type command, Type reply)
    {
        OrderedDictionary<Type, StoredEnum> enums = [];
        HashSet<Type> visited = [];
        Visit(state, StateShape.Root);
        Visit(command, "Command");
        Visit(reply, "Reply");
        return new([.. enums.Values]);

        void Visit(Type? type, string path)
        {
            if (type is null || !json.TryGetTypeInfo(type, out JsonTypeInfo? info) || SupportedTypes.HasCustomConverter(info))
            {
                return;
            }

            if (Nullable.GetUnderlyingType(type) is { } underlying)
            {
                Visit(underlying, path);
            }
            else if (type.IsEnum && IsStoredByNumber(info))
            {
                (enums.GetValueOrDefault(type) ?? (enums[type] = StoredEnum.Of(type))).Paths.Add(path);
            }
            else if (visited.Add(type))
            {
                Visit(info.KeyType, $"{path}.Keys");
                Visit(info.ElementType, path);
                foreach (JsonPropertyInfo property in info.Properties.Where(StateShape.IsStored))
                {
                    Visit(property.CustomConverter is null ? property.PropertyType : null, $"{path}.{property.Name}");
                }

                foreach (JsonDerivedType derived in info.PolymorphismOptions?.DerivedTypes ?? [])
                {
                    Visit(derived.DerivedType, $"{path}({derived.TypeDiscriminator})");
                }
            }
        }
    }

    public static EnumNumbering Read(BinaryReader reader)
    {
        List<StoredEnum> enums = [];
        for (int left = reader.Read7BitEncodedInt(); left > 0; left--)
        {
            enums.Add(StoredEnum.Read(reader));
        }

        return enums is [] ? None : new(enums);
    }

    public void Write(BinaryWriter writer) => writer.Write(_encoded ??= Encode());

    public IEnumerable<string> FindDifferences(EnumNumbering expected) =>
        from own in _enums
        from other in expected._enums
        where own.SharesPathWith(other) || (own.Name == other.Name && !HasPathOf(other) && !expected.HasPathOf(own))
        let difference = own.FindRenumbered(other)
        where difference is not null
        select difference;

    private static bool IsStoredByNumber(JsonTypeInfo info) =>
        Enum.GetNames(info.Type) is [var name, ..] && JsonSerializer.Serialize(Enum.Parse(info.Type, name), info) is not ['"', ..];

    private bool HasPathOf(StoredEnum other) => _enums.Exists(other.SharesPathWith);

    private byte[] Encode()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write7BitEncodedInt(_enums.Count);
        _enums.ForEach(stored => stored.Write(writer));
        return bytes.ToArray();
    }
}
