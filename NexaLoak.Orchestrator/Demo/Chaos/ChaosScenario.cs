using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.Observers;
using NexaLoak.Orchestrator.Demo.Chaos.Schedule;
using NexaLoak.Orchestrator.Demo.Chaos.Verdicts;
using NexaLoak.Orchestrator.Demo.Chaos.World;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Chaos;

/// <summary>Runs a seeded schedule of faults against real processes, and judges the fleet by what is visible from outside.</summary>
/// <param name="seed">Selects the faults.</param>
/// <param name="program">The command that runs the nodes.</param>
/// <param name="files">Receives the chart and the log.</param>
internal sealed class ChaosScenario(int seed, IReadOnlyList<string> program, ChaosFiles files) : INetworkScenario
{
    /// <summary>Its name on the command line.</summary>
    public const string ScenarioName = "chaos";

    /// <summary>The shortest run. It has at least two faults.</summary>
    public static readonly TimeSpan MinLength = TimeSpan.FromSeconds(30);

    /// <summary>The longest run. The history and the servers' disks are in memory.</summary>
    public static readonly TimeSpan MaxLength = TimeSpan.FromHours(6);

    private const int MaxOrders = 3;
    private static readonly TimeSpan SetUpTimeout = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    public string Name => ScenarioName;

    /// <inheritdoc/>
    public Task RunAsync(NetworkFleet fleet, CancellationToken cancellationToken) =>
        files.RequireWrittenAsync(RunAndDrawAsync(fleet, cancellationToken));

    private async Task RunAndDrawAsync(NetworkFleet fleet, CancellationToken cancellationToken)
    {
        await using var chaos = new ChaosFleet(fleet, program, files);
        try
        {
            await chaos.FoundAsync(cancellationToken);
            await WhileAsync(chaos.SuperviseAsync, stop => JudgeAsync(chaos, stop), cancellationToken);
        }
        finally
        {
            // An interrupted run gets its chart too.
            double seconds = Timeline.Sorted(chaos.History.Dns) is [.., var last] ? last.At : 0;
            files.WriteChart(TimelineChart.Draw(chaos.History, $"nexaloak demo --scenario {Name} --seed {seed}", seconds));
        }
    }

    // Runs background work for as long as the main work lasts. A failure of either ends both.
    private static async Task WhileAsync(
        Func<CancellationToken, Task> background,
        Func<CancellationToken, Task> main,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] both = [background(stop.Token), main(stop.Token)];
        await Task.WhenAny(both);
        await stop.CancelAsync();
        await Task.WhenAll(both);
    }

    private static List<string> FindUnavailable()
    {
        List<string> missing =
        [
            .. ChaosClients.Apps.Where(app => !OwnNetworks.IsOnPath(app)).Select(app => $"{app} clients. Put {app} on PATH."),
        ];
        if (ChaosFleet.FakeTime is null)
        {
            missing.Add("clock jumps. Run: apt-get install libfaketime");
        }

        if (!SshServer.IsInstalled)
        {
            missing.Add("provisioning, deletions and the cloud's bill. Run: apt-get install openssh-server");
        }

        return missing;
    }

    private static async Task ProvisionAsync(ChaosFleet chaos, CancellationToken cancellationToken)
    {
        // On an overloaded machine, new servers can fail the fleet's bandwidth test.
        for (int attempt = 1; SshServer.IsInstalled && !Array.Exists(chaos.Servers, server => server.IsProvisioned); attempt++)
        {
            try
            {
                await chaos.Voters[0].Node.CommandAsync(cancellationToken, "provision");
            }
            catch (DemoException error) when (attempt < MaxOrders)
            {
                chaos.Note($"the first order failed, and is repeated: {error.Message.Split('\n')[^1]}");
            }
        }

        await NetworkFleet.ExpectAsync(
            "all servers are healthy",
            async () =>
                await chaos.Voters[0].GetAsync("status", cancellationToken) is { IsOk: true, Body: JsonElement status }
                && status.GetProperty("healthyServers").GetInt32() == chaos.Servers.Length,
            SetUpTimeout,
            cancellationToken
        );
    }

    private async Task JudgeAsync(ChaosFleet chaos, CancellationToken cancellationToken)
    {
        await ProvisionAsync(chaos, cancellationToken);
        var monitor = new FleetMonitor(chaos, await chaos.Network.AddUserAsync(Recovery.ProbeUser, cancellationToken));
        var workload = new UserWorkload(chaos, seed);
        var recovery = new Recovery(chaos, monitor, workload);
        var injector = new FaultInjector(chaos, new OperatorActions(chaos));
        await using var clients = new ChaosClients(chaos, monitor);
        await workload.StartAsync(cancellationToken);
        await clients.StartAsync(cancellationToken);

        int seconds = (int)chaos.Network.Length.TotalSeconds;
        string? problem = null;
        chaos.StartClock();
        chaos.Note($"{chaos.Servers.Length} servers serve {chaos.History.Clients.Count} clients; faults of seed {seed} for {seconds} s");
        await WhileAsync(monitor.RunAsync, stop => WhileAsync(clients.RunAsync, BreakAndRecoverAsync, stop), cancellationToken);
        Report(chaos, injector.Injected, seconds, await recovery.SettleAsync(problem, cancellationToken));

        async Task BreakAndRecoverAsync(CancellationToken stop)
        {
            await WhileAsync(workload.RunAsync, InjectAsync, stop);
            chaos.Note("the faults have ended; waiting for the fleet to recover and report its traffic");
            problem = await recovery.AwaitServiceAsync(stop);
        }

        Task InjectAsync(CancellationToken stop) =>
            Task.WhenAll([
                Task.Delay(chaos.Network.Length, stop),
                .. ChaosSchedule.Create(seed, seconds).Select(lane => injector.RunAsync(lane, stop)),
            ]);
    }

    private void Report(ChaosFleet chaos, int faults, int seconds, FinalState final)
    {
        ChaosHistory history = chaos.History;
        ChaosVerdict[] verdicts =
        [
            DeletionCheck.Judge(history),
            ChangeCheck.Judge(history),
            HealthCheck.Judge(history),
            FailoverCheck.Judge(history),
            AccessCheck.Judge(history, seconds),
            DnsCheck.Judge(history),
            AccountingCheck.JudgeBill(final),
            AccountingCheck.JudgeTraffic(history, final),
            new("recovers", "servers, DNS, voters and users' access after the last fault", final.Unrecovered),
        ];
        chaos.Network.Report(
            new ChaosEvent(
                seed,
                seconds,
                faults,
                verdicts,
                [.. history.Clients.Select(client => Availability.Of(client, seconds))],
                Availability.OfDns(history, seconds),
                Math.Round(Timeline.Total(history.Stalls), 1),
                Math.Round(Timeline.Longest(history.Stalls).Seconds, 1),
                FindUnavailable(),
                files.ChartPath,
                files.LogPath
            )
        );
        if (Array.FindAll(verdicts, verdict => !verdict.Ok) is [var first, ..] failed)
        {
            throw new DemoException(
                $"Seed {seed} failed {string.Join(", ", failed.Select(verdict => verdict.Name))}: {first.Violations[0]}."
            );
        }
    }
}
