namespace NexaLoak.Tests.Simulation.Leaks;

/// <summary>A censor who has accounts, and the medians that leak containment has to reach against it.</summary>
/// <param name="Name">Names the test case.</param>
/// <param name="MinOnline">The share of time in which honest users older than a week have a working address.</param>
/// <param name="MaxAddresses">New addresses in 30 days.</param>
/// <param name="MaxWronged">Honest users in quarantine at the end.</param>
internal sealed record LeakScenario(string Name, double MinOnline, int MaxAddresses, int MaxWronged)
{
    public static LeakScenario One { get; } = new("one", 0.97, 60, 0) { Leakers = 1 };

    public static IReadOnlyList<LeakScenario> All { get; } =
    [
        One,
        new("slow", 0.95, 60, 2) { Leakers = 1, DelayHours = (1, 24) },
        new("half", 0.95, 40, 2) { Leakers = 1, BlockedShare = 0.5 },
        new("five", 0.9, 130, 3) { Leakers = 5 },
        new("newcomers", 0.95, 330, 10) { HasNewAccounts = true },
        new("unrelated", 0.999, 15, 0) { HasUnrelatedBans = true },
    ];

    public int Leakers { get; init; }

    /// <summary>The range of times between learning an address and blocking it.</summary>
    public (double Min, double Max) DelayHours { get; init; } = (0.2, 1);

    /// <summary>The chance that a leaker ever blocks an address that it has learned.</summary>
    public double BlockedShare { get; init; } = 1;

    /// <summary>Whether six accounts are added each day, of which one leaks.</summary>
    public bool HasNewAccounts { get; init; }

    /// <summary>Whether any working server is banned every three days.</summary>
    public bool HasUnrelatedBans { get; init; }

    public override string ToString() => Name;
}
