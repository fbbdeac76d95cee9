using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>Who holds a name that was the primary one until the time 25. Three users were added at the times 10, 20 and 30.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class NameRetirementTests
{
    private const string Primary = "vpn.example.com";
    private const string Other = "go.example.org";

    [TestCase(0, 2, Description = "The fleet has moved once.")]
    [TestCase(15, 1, Description = "The fleet has moved, and moved back.")]
    [TestCase(22, 0, Description = "The fleet has moved back before anyone was added.")]
    public void Only_the_users_who_were_given_it_lose_all_access(long leftPrimaryUnixMs, int expected)
    {
        using var fuzz = new FuzzFleet();
        using var voter = new FuzzVoter(fuzz);
        FleetData fleet = fuzz.Fleet;
        fleet = fleet with
        {
            Vpn = fleet.Vpn with { Text = PresetTemplates.Reality([], RealityOptions.From([]), 443), Names = [Primary, Other] },
            Names = fleet.Names with { Primary = Primary, Former = fleet.Names.Former.Add(Primary, leftPrimaryUnixMs).Add(Other, 25) },
            Users = FleetUsers.None.Set(User(10), User(20), User(30)),
        };

        AccessImpact impact = new NameImpact(voter.Impact).RequireRetirement(fleet, Other, force: false)!;

        Assert.That((impact.LoseAccess, impact.AtRisk), Is.EqualTo((expected, 3 - expected)));
    }

    private static FleetUser User(int added) =>
        new()
        {
            Name = $"user{added}",
            Number = (ulong)added,
            Id = $"id{added}",
            Token = $"token{added}",
            AddedUnixMs = added,
        };
}
