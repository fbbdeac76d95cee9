using System.Diagnostics;
using NexaLoak.Orchestrator.Demo;
using NexaLoak.Orchestrator.Demo.Networks;

namespace NexaLoak.Benchmarks.Servers;

/// <summary>Three small servers hold 1,000 connections each. Midway the leader is killed, and its connections move to the others.</summary>
internal sealed class WaveTrial : INetworkScenario
{
    private const int Connections = 1_000;
    private const int CalmPerSecond = 25;
    private const int WavePerSecond = 250;

    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(30);

    /// <inheritdoc/>
    public string Name => "reconnection wave";

    /// <inheritdoc/>
    public async Task RunAsync(NetworkFleet fleet, CancellationToken cancellationToken)
    {
        await using var capped = new CappedFleet(fleet, cores: 0.3, mebibytes: 400);
        Machine[] servers = [.. (await capped.StartAsync(cancellationToken)).Select(server => server.Machine)];
        using Apps lost = await capped.StartAppsAsync(servers[0], cancellationToken);
        using Apps first = await capped.StartAppsAsync(servers[1], cancellationToken);
        using Apps second = await capped.StartAppsAsync(servers[2], cancellationToken);
        Machine[] working = servers;
        double peakMiB = 0;

        await WatchAsync(Task.WhenAll(((Apps[])[lost, first, second]).Select(apps => apps.ConnectAsync(Connections, CalmPerSecond))));
        await WatchAsync(HoldAsync(fleet.Length / 2, lost, first, second));

        working = servers[1..];
        await capped.GroupOf(servers[0]).KillAsync();
        var wave = Stopwatch.StartNew();
        await WatchAsync(
            Task.WhenAll(first.ConnectAsync(Connections / 2, WavePerSecond), second.ConnectAsync(Connections / 2, WavePerSecond))
        );
        fleet.Note($"all connections of the killed leader had moved after {wave.Elapsed.TotalSeconds:0} s");
        await WatchAsync(HoldAsync(fleet.Length / 2, first, second));

        fleet.Note($"every request was answered, and a server had at most {peakMiB:0} private MiB");
        if (IsPublished(servers[0]))
        {
            throw new DemoException("The killed server is still in DNS.");
        }

        bool IsPublished(Machine server) => DefaultFleet.Published(fleet).Contains($"{server.Address}");

        async Task WatchAsync(Task load)
        {
            while (!load.IsCompleted)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(250), cancellationToken);
                peakMiB = Math.Max(peakMiB, working.Max(server => capped.GroupOf(server).PrivateMiB));
                if (working.FirstOrDefault(server => capped.GroupOf(server).Kills > 0 || !IsPublished(server)) is { } failed)
                {
                    throw new DemoException($"{failed.Name} {(capped.GroupOf(failed).Kills > 0 ? "ran out of memory" : "left DNS")}.");
                }
            }

            await load;
        }
    }

    private static async Task HoldAsync(TimeSpan duration, params Apps[] all)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < duration; )
        {
            await Task.WhenAll(all.Select(apps => apps.UseAsync(RequestInterval)));
        }
    }
}
