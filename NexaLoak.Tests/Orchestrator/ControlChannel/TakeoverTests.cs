using NexaLoak.Orchestrator.Contracts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>A fleet of two real nodes, in which n1 votes and n2 is the standby.</summary>
[Long]
[Parallelizable(ParallelScope.All)]
public sealed class TakeoverTests
{
    [Test]
    public async Task The_standby_takes_over_and_the_old_voter_waits_for_it_and_becomes_the_standby()
    {
        await using GrowingFleet fleet = await StartPairAsync();
        await fleet.CommandAsync(2, "users", "add", "anna");
        Assert.That(await RefusalAsync(fleet, 2, "takeover"), Does.Contain("n1 leads the fleet"));

        await KillAsync(fleet, 1);
        await Eventually.HoldsAsync(
            async () => await fleet.StatusAsync(2) is { Problems: [{ Code: FindingCodes.VoterLost, Level: "needs-you" }] },
            "n2 misses the voter"
        );
        Assert.That((await fleet.StatusAsync(2))!.Verdict!.You, Does.Contain("'nexaloak node takeover' on n2").And.Contain("may be lost"));
        Assert.That(await fleet.CommandAsync(2, "takeover"), Does.StartWith("n2 has taken over"));
        await fleet.CommandAsync(2, "users", "add", "bob");
        await Eventually.ReadsAsync(
            () => fleet.CommandAsync(2, "audit"),
            log => log.Contains("takeOver", StringComparison.Ordinal),
            "the takeover is audited"
        );
        await ReturnWithoutSuccessorAsync(fleet);
        Assert.That(await RefusalAsync(fleet, 1, "users", "add", "carl"), Does.Contain("no leader"));

        fleet.Start(2);
        await WaitForRolesAsync(fleet, 1, "standby", "leader");
        Assert.That(await fleet.CommandAsync(1, "users", "list"), Does.Contain("anna").And.Contain("bob").And.Not.Contain("carl"));
    }

    [Test]
    [Nightly]
    public async Task The_old_voter_takes_the_fleet_back_if_its_successor_is_lost_too()
    {
        await using GrowingFleet fleet = await StartPairAsync();
        await KillAsync(fleet, 1);
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(2) is { Leader: null }, "n2 has no leader");
        await fleet.CommandAsync(2, "takeover");
        await ReturnWithoutSuccessorAsync(fleet);

        Assert.That(await fleet.CommandAsync(1, "takeover"), Does.StartWith("n1 has taken over"));
        fleet.Start(2);
        await WaitForRolesAsync(fleet, 2, "leader", "standby");
    }

    [Test]
    public async Task A_fleet_grows_to_three_voters_and_shrinks_to_a_pair_and_then_to_its_standby()
    {
        await using GrowingFleet fleet = await StartPairAsync();
        await AdmitAsync(fleet, 3);
        await Eventually.HoldsAsync(
            async () => (await fleet.StatusAsync(1))?.Servers!.Count(server => server.Role is "voter") == 2,
            "three servers vote"
        );

        await fleet.CommandAsync(1, "remove", "n3", "--wait", "0");
        await Eventually.HoldsAsync(
            async () => await fleet.StatusAsync(1) is { Servers: [_, _] pair } && pair.Any(server => server.Role is "standby"),
            "one of two servers is the standby"
        );

        string voter = (await fleet.StatusAsync(1))!.Leader!;
        await fleet.CommandAsync(1, "remove", voter, "--wait", "0");
        await WaitForRolesAsync(fleet, voter == "n1" ? 2 : 1, "leader");
    }

    [Test]
    [Nightly]
    public async Task A_standby_that_was_removed_while_it_was_down_stops_when_it_returns()
    {
        await using GrowingFleet fleet = await StartPairAsync();
        await Eventually.Holds(() => fleet.Addresses.Count() == 2, "both servers are in DNS");
        await fleet.CrashAsync(2);
        await Eventually.Holds(() => fleet.Addresses.SequenceEqual([fleet.AddressOf(1).ToString()]), "n2 leaves DNS");
        await fleet.CommandAsync(1, "remove", "n2", "--wait", "0");
        await WaitForRolesAsync(fleet, 1, "leader");

        fleet.Start(2);
        Assert.That((await fleet.RunOf(2).WaitAsync()).AllText, Does.Contain("was removed from the fleet"));
    }

    private static async Task<GrowingFleet> StartPairAsync()
    {
        GrowingFleet fleet = await GrowingFleet.StartAsync();
        try
        {
            await AdmitAsync(fleet, 2);
            await WaitForRolesAsync(fleet, 2, "leader", "standby");
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    private static async Task AdmitAsync(GrowingFleet fleet, int number)
    {
        await fleet.AddAsync(number);
        (await ProgramRun.RunAsync("admit", $"n{number}", "--authority", fleet.Authority, "--wait")).Require();
    }

    /// <summary>n1 starts while n2 is down, so only DNS can tell it of the takeover.</summary>
    private static async Task ReturnWithoutSuccessorAsync(GrowingFleet fleet)
    {
        await Eventually.Holds(() => fleet.Cloud.Records.Any(record => record.Comment == "nexaloak:takeover"), "DNS has the takeover");
        await KillAsync(fleet, 2);
        fleet.Start(1);
        await Eventually.HoldsAsync(
            async () => await fleet.StatusAsync(1) is { Verdict.Headline: "n2 has taken over from n1", UptimeSeconds: > 10 },
            "n1 has restarted without leading"
        );
    }

    private static async Task KillAsync(GrowingFleet fleet, int number)
    {
        await ProgramRun.SignalAsync(fleet.RunOf(number).Pid, "KILL");
        await fleet.RunOf(number).WaitAsync();
    }

    private static async Task<string> RefusalAsync(GrowingFleet fleet, int on, params string[] arguments) =>
        (await ProgramRun.RunAsync([.. arguments, "--config", fleet.FolderOf(on)])).ErrorText;

    private static Task WaitForRolesAsync(GrowingFleet fleet, int on, params string[] roles) =>
        Eventually.HoldsAsync(
            async () =>
                await fleet.StatusAsync(on) is { Ready: true, Servers: { } servers }
                && servers.Select(server => server.Role).SequenceEqual(roles),
            $"n{on} shows the roles {string.Join(", ", roles)}"
        );
}
