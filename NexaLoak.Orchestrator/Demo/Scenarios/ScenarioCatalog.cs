using NexaLoak.Orchestrator.Demo.Chaos;
using NexaLoak.Orchestrator.Demo.Networks;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>The scenarios that the command line knows.</summary>
internal static class ScenarioCatalog
{
    /// <summary>Stands for all of them but a few, one after the other.</summary>
    public const string All = "all";

    private static readonly IScenario[] Scenarios =
    [
        new Adopt(), new CrashFollower(), new CrashLeader(), new Restart(), new ServiceDown(), new Join(), new Drain(), new Remove(), new Upgrade(),
        new Ban(),
    ];

    // They take minutes, or tell much the same as another one.
    private static readonly IScenario[] Others =
    [
        new MassBan(), new LyingObserver(), new Shutdown(), new LoseVoters(), new Users(), new UseUp(), new Replace(), new NewAddress(),
        new Scale(), new LoseLeaders(), new Bot(), new CountryNames(), new Assign(), new Announce(), new FrontDoor(), new Leaker(),
    ];

    // They need root, for networks of their own.
    private static readonly INetworkScenario[] WithNetworks = [new Relay(), new Mesh(), new Guests(), new Everything()];

    /// <summary>Every name that can be given.</summary>
    public static IReadOnlyList<string> Names =>
    [
        .. Scenarios.Concat(Others).Select(scenario => scenario.Name),
        .. WithNetworks.Select(scenario => scenario.Name),
        ChaosScenario.ScenarioName,
        All,
    ];

    /// <summary>The scenario of a name that needs networks of its own; <c>null</c> for any other one.</summary>
    public static INetworkScenario? FindWithNetworks(string? name) => WithNetworks.FirstOrDefault(scenario => scenario.Name == name);

    /// <summary>The scenarios that a name stands for.</summary>
    public static IReadOnlyList<IScenario> Find(string? name)
        => name == All ? Scenarios : [.. Scenarios.Concat(Others).Where(scenario => scenario.Name == name)];
}
