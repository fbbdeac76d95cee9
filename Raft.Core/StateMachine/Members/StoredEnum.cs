using System.Globalization;

namespace Raft.Core.StateMachine.Members;

/// <summary>An enum that JSON stores by number.</summary>
/// <param name="Name">The full name of its type.</param>
/// <param name="Paths">The members that use it. They identify it after the type has been renamed.</param>
/// <param name="Numbers">The number of each name.</param>
internal sealed record StoredEnum(string Name, List<string> Paths, Dictionary<string, long> Numbers)
{
    /// <summary>Omits combinations of flags, because one such as <c>All</c> grows with each new flag.</summary>
    public static StoredEnum Of(Type type)
    {
        Dictionary<string, long> numbers = Enum.GetNames(type).ToDictionary(static name => name, NumberOf);
        bool hasFlags = type.IsDefined(typeof(FlagsAttribute), inherit: false);
        return new($"{type}", [], numbers.Where(pair => !hasFlags || !IsCombination(pair.Value)).ToDictionary());

        long NumberOf(string name) =>
            long.CreateTruncating((Int128)Convert.ToDecimal(Enum.Parse(type, name), CultureInfo.InvariantCulture));

        bool IsCombination(long flags) =>
            flags != 0
            && flags == numbers.Values.Where(part => part != flags && (part & ~flags) == 0).Aggregate(0L, static (a, b) => a | b);
    }

    public static StoredEnum Read(BinaryReader reader)
    {
        var read = new StoredEnum(reader.ReadString(), [], []);
        for (int left = reader.Read7BitEncodedInt(); left > 0; left--)
        {
            read.Paths.Add(reader.ReadString());
        }

        for (int left = reader.Read7BitEncodedInt(); left > 0; left--)
        {
            read.Numbers[reader.ReadString()] = reader.Read7BitEncodedInt64();
        }

        return read;
    }

    public void Write(BinaryWriter writer)
    {
        writer.Write(Name);
        writer.Write7BitEncodedInt(Paths.Count);
        Paths.ForEach(writer.Write);
        writer.Write7BitEncodedInt(Numbers.Count);
        foreach ((string name, long number) in Numbers)
        {
            writer.Write(name);
            writer.Write7BitEncodedInt64(number);
        }
    }

    public bool SharesPathWith(StoredEnum other) => Paths.Exists(other.Paths.Contains);

    /// <summary>Describes the first name that has another number; <c>null</c> if none has.</summary>
    public string? FindRenumbered(StoredEnum expected)
    {
        foreach ((string name, long number) in Numbers)
        {
            if (expected.Numbers.TryGetValue(name, out long before) && before != number && !IsMovedAlias(before, number))
            {
                return $"{Paths.FirstOrDefault()} uses the enum {Name}, whose member {name} is {number} instead of {before}";
            }
        }

        return null;

        // A second name, such as Latest, may move while the first one keeps the number.
        bool IsMovedAlias(long from, long to) => expected.HasAlias(from) && HasAlias(to) && (IsKept(from) || IsKept(to));

        bool IsKept(long number) => Numbers.Intersect(expected.Numbers).Any(pair => pair.Value == number);
    }

    private bool HasAlias(long number) => Numbers.Values.Count(other => other == number) > 1;
}
