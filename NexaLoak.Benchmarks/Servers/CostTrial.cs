using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using NexaLoak.Orchestrator.Demo.Networks;

namespace NexaLoak.Benchmarks.Servers;

/// <summary>What a whole follower costs beside bare Xray: idle, in a bulk change, and with quiet connections after a burst.</summary>
internal sealed class CostTrial : INetworkScenario
{
    private const int FewConnections = 300;
    private const int ManyConnections = 3_000;
    private const int BurstPerSecond = 500;
    private const int BareNetwork = 120;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(30);

    /// <inheritdoc/>
    public string Name => "server costs";

    /// <inheritdoc/>
    public async Task RunAsync(NetworkFleet fleet, CancellationToken cancellationToken)
    {
        await using var capped = new CappedFleet(fleet, cores: 1, mebibytes: 1_024);
        Machine follower = (await capped.StartAsync(cancellationToken))[^1].Machine;
        Machine alone = await fleet.World.AttachAsync("bare", BareNetwork, cancellationToken);
        await using WebApplication target = await BareXray.StartAsync(fleet, capped, alone, cancellationToken);
        (ControlGroup ours, ControlGroup bare) = (capped.GroupOf(follower), capped.GroupOf(alone));

        await capped.ChangeUsersAsync(["bulk", "disable", "--all", "--yes"], served: 0, cancellationToken);
        (double node, double engine) = (ours.CpuSeconds("serve"), ours.CpuSeconds("xray"));
        await capped.ChangeUsersAsync(["bulk", "enable", "--all", "--yes"], CappedFleet.Users, cancellationToken);
        Compare("CPU seconds of a bulk change, node and engine", ours.CpuSeconds("serve") - node, ours.CpuSeconds("xray") - engine);

        await Task.Delay(2 * Window, cancellationToken);
        await fleet.World.RunAsync("sync", cancellationToken);
        Task<double> writtenKiB = RateAsync(() => Counters.Read("/proc/vmstat", "pgpgout"), cancellationToken);
        double idle = await RateAsync(() => 100 * ours.CpuSeconds(), cancellationToken);
        double gigabytes = await writtenKiB * 1024 * TimeSpan.SecondsPerDay / 1e9 / fleet.Servers.Count;
        fleet.Note(FormattableString.Invariant($"idle: {idle:0.0} % of a core, and {gigabytes:0.00} GB of disk writes a day"));
        Compare("idle private MiB, ours and bare", ours.PrivateMiB, bare.PrivateMiB);

        using Apps ourApps = await capped.StartAppsAsync(follower, cancellationToken);
        using Apps bareApps = await capped.StartAppsAsync(alone, cancellationToken);
        double few = await AddConnectionsAsync(FewConnections, settling: Window / 3);
        double many = await AddConnectionsAsync(ManyConnections - FewConnections, settling: 3 * Window);
        Compare("% of a core for node and data plane, with 3,000 and 300 connections", many, few);
        Compare("private MiB with 3,000 connections, ours and bare", ours.PrivateMiB, bare.PrivateMiB);
        await UseAllAsync(Window / 10);

        async Task<double> AddConnectionsAsync(int count, TimeSpan settling)
        {
            await bareApps.ConnectAsync(count, BurstPerSecond);
            await ourApps.ConnectAsync(count, BurstPerSecond);
            await UseAllAsync(settling);
            return await RateAsync(() => 100 * (ours.CpuSeconds("serve") + ours.CpuSeconds("data-plane")), cancellationToken);
        }

        Task UseAllAsync(TimeSpan within) => Task.WhenAll(ourApps.UseAsync(within), bareApps.UseAsync(within));

        void Compare(string what, double first, double second) =>
            fleet.Note(FormattableString.Invariant($"{what}: {first:0.0} and {second:0.0}, ratio {first / second:0.00}"));
    }

    private static async Task<double> RateAsync(Func<double> read, CancellationToken cancellationToken)
    {
        (double before, long begun) = (read(), Stopwatch.GetTimestamp());
        await Task.Delay(Window, cancellationToken);
        return (read() - before) / Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }
}
