using NexaLoak.Tests.Simulation.Fleet;

namespace NexaLoak.Tests.Simulation.Blocks;

/// <summary>A fleet from <c>nexaloak up</c>, with the default preset and timers.</summary>
/// <param name="Seed">Draws the probes and the apps' update times.</param>
/// <param name="Servers">The servers that the operator has bought.</param>
/// <param name="Equipment">What it has against blocks.</param>
internal sealed record BlockScenario(int Seed, int Servers, BlockScenario.Setup Equipment)
{
    internal enum Setup
    {
        Plain,
        EntryServer,
        GlobalpingAndSpares,
        GlobalpingAndProvider,
    }

    public bool HasObserver => Equipment is Setup.GlobalpingAndSpares or Setup.GlobalpingAndProvider;

    /// <summary>The value of <c>--observe</c>.</summary>
    public string Countries { get; init; } = "IR";

    /// <summary>In how many networks of each country Globalping has probes.</summary>
    public int ProbeNetworks { get; init; } = 20;

    /// <summary>How many networks the censor treats differently. The users are spread evenly over them.</summary>
    public int CensoredNetworks { get; init; } = 1;

    /// <summary>How many active users each simulated app stands for.</summary>
    public int UsersPerApp { get; init; } = 3;

    public static BlockScenario For(CensorCampaign campaign, Setup equipment)
    {
        var random = new Random(campaign.Blocks[0].Pick);
        return new BlockScenario(campaign.Scenario.Seed, random.Next(1, 4), equipment)
        {
            Countries = random.Next(2) == 0 ? "IR" : "IR,RU",
            ProbeNetworks = random.GetItems<int>([1, 3, 8, 20], 1)[0],
            CensoredNetworks = campaign.Observers.Count,
        };
    }
}
