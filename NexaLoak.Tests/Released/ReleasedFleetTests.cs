using Microsoft.Win32.SafeHandles;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;
using Raft.Storage.Faster;
using Raft.Storage.Faster.Inspection;

namespace NexaLoak.Tests.Released;

/// <summary>Servers that ran a released version go on with today's program on the data that they have.</summary>
[TestFixture]
[Platform("Linux")]
[Slow]
public sealed class ReleasedFleetTests
{
    [TestCase("0893640", "n1", 3ul, 21ul, 20ul)]
    [TestCase("0893640", "n2", 4ul, 27ul, 26ul)]
    [TestCase("0893640", "n3", 4ul, 27ul, 26ul)]
    [TestCase("a0c6518", "n1", 4ul, 263ul, 262ul)]
    [TestCase("a0c6518", "n2", 4ul, 263ul, 262ul)]
    [TestCase("a0c6518", "n3", 4ul, 263ul, 262ul)]
    [Long]
    public async Task A_nodes_data_opens_whole(string version, string node, ulong term, ulong index, ulong commit)
    {
        using var fleet = new ReleasedFleet(version);
        using (FasterStorageInspection inspection = FasterStorageInspection.Open(fleet.StorageOf(node)))
        {
            Assert.That(inspection.Findings.Where(finding => finding.Kind == StorageFindingKind.Damage), Is.Empty);
            StorageContents contents = inspection.Contents!;
            Assert.That((contents.Identity, contents.TermRuns[^1].Term, contents.LastIndex), Is.EqualTo(($"{fleet.Cluster}/{node}", term, index)));
            Assert.That(contents.ReadAll(contents.Base.Index + 1, index).Count(), Is.EqualTo((int)(index - contents.Base.Index)));
        }

        ProgramResult plan = await ProgramRun.RunAsync("recover", "--config", fleet.ConfigurationOf(node));

        Assert.That(plan.ExitCode, Is.EqualTo(2), string.Join('\n', plan.Errors));
        Assert.That(plan.Output, Has.Some.EqualTo($"  its log ends at:      term {term}, index {index}"));
        Assert.That(plan.Output, Has.Some.EqualTo($"  known as committed:   up to index {commit}"));
    }

    [TestCase("0893640", 4ul, 27ul)]
    [Long]
    public async Task A_fleet_elects_a_leader_and_goes_on(string version, ulong term, ulong index)
    {
        // The members' addresses stand in their logs, so only one such fleet at a time runs on a machine.
        using SafeFileHandle turn = await TakeTurnAsync(version);
        await using CloudflareEmulator cloud = await CloudflareEmulator.StartAsync(new() { ZoneName = "example.com" }, CancellationToken.None);
        using var fleet = new ReleasedFleet(version);
        fleet.Reach(cloud);
        fleet.RenewWhatExpired();
        ProgramRun[] runs = [.. fleet.Nodes.Select(node => ProgramRun.Start("serve", "--config", fleet.ConfigurationOf(node)))];
        try
        {
            NodeStatus[] seen = [];
            await Eventually.HoldsAsync(
                async () =>
                {
                    Assert.That(runs.Where(run => run.HasExited).SelectMany(run => run.Errors), Is.Empty, "a node ended");
                    seen = await LookAsync(fleet);
                    return seen.Length == 3 && seen.All(status => status.Leader is not null && status.CommitIndex > index)
                        && seen.DistinctBy(status => status.Leader).Count() == 1;
                },
                "all follow one leader, which has committed more",
                TimeSpan.FromSeconds(120));

            Assert.That(seen.Select(status => status.Term), Is.All.GreaterThan(term));
            Assert.That(seen.Select(status => status.Nodes.Select(node => node.Name)), Is.All.EqualTo(fleet.Nodes), "they remember the fleet");
            foreach (ProgramRun run in runs)
            {
                Assert.That(await run.TerminateAsync(), Is.Zero, string.Join('\n', run.Errors));
            }
        }
        finally
        {
            Array.ForEach(runs, run => run.Dispose());
        }
    }

    private static async Task<NodeStatus[]> LookAsync(ReleasedFleet fleet)
    {
        using var client = new StatusClient(StatusClient.DefaultTimeout);
        try
        {
            return await Task.WhenAll(fleet.Nodes.Select(node => client.GetAsync(fleet.ApiOf(node), CancellationToken.None)));
        }
        catch (IOException)
        {
            // One of them does not answer yet.
            return [];
        }
    }

    private static async Task<SafeFileHandle> TakeTurnAsync(string version)
    {
        string path = Path.Combine(Path.GetTempPath(), $"nexaloak-released-fleet-{version}");
        SafeFileHandle? turn = null;
        await Eventually.Holds(
            () =>
            {
                try
                {
                    turn = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, FileOptions.DeleteOnClose);
                }
                catch (IOException)
                {
                    // Another run of the tests has its turn.
                }

                return turn is not null;
            },
            "the fleet's addresses are free",
            TimeSpan.FromMinutes(5));
        return turn!;
    }
}
