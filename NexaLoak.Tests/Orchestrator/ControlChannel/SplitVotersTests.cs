using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Remote;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>One of three voters recovers alone while the others run. Only the operator knows which side is compromised.</summary>
[Platform(Include = "Linux", Reason = "Each server needs an address of 127.0.0.0/8 to itself.")]
[UnsupportedOSPlatform("windows")]
[Parallelizable]
[Nightly]
public sealed class SplitVotersTests
{
    [Test]
    public async Task An_exit_node_stays_with_the_majority_and_is_named_until_the_operator_rejoins_it()
    {
        Prerequisites.Program("/usr/sbin/sshd");
        await using GrowingFleet fleet = await SplitAsync(isSigned: false);

        // The lone voter is the first to answer.
        await fleet.RunOf(4).TerminateAsync();
        await SignalMajorityAsync(fleet, "STOP");
        fleet.Start(4);
        await Eventually.Holds(() => fleet.RunOf(4).Text.Contains("No session with n1", StringComparison.Ordinal), "n4 has tried all");
        await SignalMajorityAsync(fleet, "CONT");
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(4) is { Ready: true, Leader: not null }, "n4 follows a leader");
        Assert.That((await fleet.StatusAsync(4))!.Leader, Is.AnyOf("n1", "n2"));
        await Eventually.HoldsAsync(() => IsNamedAsync(fleet), "the lone voter names n4");

        using Workstation machine = await Workstation.StartAsync(DataOf(fleet, 3));
        JsonObject[] servers =
        [
            .. Enumerable
                .Range(1, 4)
                .Select(n => new JsonObject
                {
                    ["name"] = $"n{n}",
                    ["ssh"] = machine.Address,
                    ["dataDirectory"] = DataOf(fleet, n),
                }),
        ];
        string profile = $"nexaloak/profiles/{Workstation.Domain}.json";
        await File.WriteAllTextAsync(machine.PathOf(profile), new JsonObject { ["servers"] = new JsonArray(servers) }.ToJsonString());
        int pid = fleet.RunOf(4).Pid;
        machine.WriteScript(
            "server/bin/systemctl",
            $"[ \"$1\" = stop ] || exec touch ~/started; kill {pid}; while kill -0 {pid} 2>/dev/null; do sleep 0.1; done"
        );
        Assert.That(string.Concat((await machine.RunAsync("rejoin", "n4")).Errors), Does.Contain("n4 is not a voter with a leader"));

        using ProgramRun rejoin = machine.Start([], "rejoin", "n3");
        await Eventually.Holds(() => File.Exists(machine.PathOf("server/started")) || rejoin.HasExited, "n4 is restarted");
        fleet.Start(4);
        (await rejoin.WaitAsync()).Require();

        Assert.That(rejoin.Text, Does.Contain("Rejoined: n4."));
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(4) is { Ready: true, Leader: "n3" }, "n4 follows n3");
        Assert.That(await IsNamedAsync(fleet), Is.False);
        Assert.That(await File.ReadAllTextAsync(machine.PathOf(profile)), Does.Contain("\"n4\"").And.Not.Contain("\"n1\""));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task An_exit_node_follows_the_survivor_by_itself_if_the_removals_are_signed_or_the_majority_is_off(bool isSigned)
    {
        await using GrowingFleet fleet = await SplitAsync(isSigned);

        await Task.WhenAll(isSigned ? [] : [fleet.CrashAsync(1), fleet.CrashAsync(2)]);

        await Eventually.HoldsAsync(
            async () => await fleet.StatusAsync(4) is { Ready: true, Leader: "n3", Term: > 1_000_000 },
            "n4 follows"
        );
        await Eventually.HoldsAsync(async () => !await IsNamedAsync(fleet), "n3 hears n4");
    }

    private static async Task<GrowingFleet> SplitAsync(bool isSigned)
    {
        GrowingFleet fleet = await GrowingFleet.StartAsync();
        try
        {
            await fleet.AddAsync(2);
            await fleet.AddAsync(3);
            (await ProgramRun.RunAsync("admit", "n2", "n3", "--authority", fleet.Authority, "--wait")).Require();
            await fleet.AddAsync(4);
            await Eventually.HoldsAsync(
                async () => await fleet.StatusAsync(3) is { Ready: true, Role: not "exit", Nodes.Count: 4 },
                "n3 votes"
            );
            await fleet.RunOf(3).TerminateAsync();
            await fleet.CommandAsync(3, "recover", "--yes-i-lost-the-quorum");
            fleet.Start(3);
            await Eventually.HoldsAsync(async () => await fleet.StatusAsync(3) is { Role: "leader", Ready: true }, "n3 leads alone");
            string[] authority = isSigned ? [] : ["--authority", fleet.FolderOf(3)];
            await fleet.CommandAsync(3, ["remove", "n1", "--seized", .. authority]);
            await fleet.CommandAsync(3, ["remove", "n2", "--seized", .. authority]);
            return fleet;
        }
        catch (Exception)
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    private static string DataOf(GrowingFleet fleet, int server) => Path.Combine(fleet.FolderOf(server), "data");

    private static Task SignalMajorityAsync(GrowingFleet fleet, string signal) =>
        Task.WhenAll(ProgramRun.SignalAsync(fleet.RunOf(1).Pid, signal), ProgramRun.SignalAsync(fleet.RunOf(2).Pid, signal));

    private static async Task<bool> IsNamedAsync(GrowingFleet fleet) =>
        (await fleet.StatusAsync(3))!.Problems!.Any(problem => problem.Headline == "n4 may still obey the compromised voters");
}
