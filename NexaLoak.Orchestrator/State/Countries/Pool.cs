using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>A country that has a name of its own.</summary>
/// <param name="Country">The country's code; empty for the fleet as a whole.</param>
/// <param name="Name">The domain name that shows them; empty for the fleet as a whole.</param>
/// <param name="Least">How many there are to be; 0 for no such wish.</param>
/// <param name="Most">How many the name shows, and may be rented, at most; 0 for no such limit.</param>
/// <param name="Strategy">By what they are ranked.</param>
internal sealed record Pool(string Country, string Name, int Least, int Most, Strategy Strategy)
{
    /// <summary>Whether the name is for users who are in the country, and shows the servers that they reach, wherever those stand.</summary>
    public bool IsForUsers { get; init; }

    /// <summary>The command that makes it what it is.</summary>
    public SavePool ToCommand() => new() { Country = Country, Name = Name, Least = (uint)Least, Most = (uint)Most, Strategy = Strategy, ForUsers = IsForUsers };

    /// <summary>What a snapshot holds of it.</summary>
    public PoolRecord ToRecord() => new() { Country = Country, Name = Name, Least = (uint)Least, Most = (uint)Most, Strategy = Strategy, ForUsers = IsForUsers };

    /// <summary>What a command makes.</summary>
    public static Pool From(SavePool save) => new(save.Country, save.Name, (int)save.Least, (int)save.Most, save.Strategy) { IsForUsers = save.ForUsers };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static Pool From(PoolRecord record) => new(record.Country, record.Name, (int)record.Least, (int)record.Most, record.Strategy) { IsForUsers = record.ForUsers };
}
