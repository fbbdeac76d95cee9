using System.Collections.Immutable;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Demo.Reporting;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Networks;

/// <summary>One run of a scenario with networks of its own.</summary>
/// <param name="scenario">The scenario.</param>
/// <param name="length">How long it goes on, if that is up to whoever runs it.</param>
/// <param name="isJson">Whether it tells by JSON what happens.</param>
/// <param name="output">Where to.</param>
internal sealed class NetworkRun(INetworkScenario scenario, TimeSpan length, bool isJson, TextWriter output)
{
    private const string Zone = "example.com";

    /// <summary>Runs it to its end, or until told to stop.</summary>
    /// <param name="isXray">Whether the servers run Xray.</param>
    /// <returns>True when everything happened that had to.</returns>
    public async Task<bool> RunAsync(bool isXray)
    {
        using var stop = new StopSignal();
        using var failed = new FailedChildren();
        await using IDemoReporter reporter = isJson ? new JsonReporter(output) : new LineReporter(output);
        string? error = null;
        try
        {
            await RunAsync(reporter, isXray, stop.Token);
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            error = "The demo was stopped before the scenario was finished.";
        }
        catch (Exception failure) when (failure is DemoException or OperatorException)
        {
            error = failure.Message;
        }

        if (error is not null)
        {
            await Console.Error.WriteAsync(failed.Text);
        }

        reporter.Report(new ScenarioEvent(scenario.Name, error is null, error));
        reporter.Report(new ResultEvent(error is null, ImmutableDictionary<string, long>.Empty, error, []));
        return error is null;
    }

    private async Task RunAsync(IDemoReporter reporter, bool isXray, CancellationToken stop)
    {
        using var launcher = new ChildLauncher();
        using NetworkWorld world = await NetworkWorld.CreateAsync(launcher, stop);
        await using CloudflareEmulator cloud = await CloudflareEmulator.StartAsync(new CloudflareEmulatorOptions { ZoneName = Zone }, stop);
        await using Website website = await Website.OpenAsync(stop);
        await using var fleet = new NetworkFleet(launcher, world, NetworkWorld.Scratch, cloud, reporter.Report)
        {
            Length = length,
            IsXray = isXray,
        };
        try
        {
            await scenario.RunAsync(fleet, stop);
        }
        catch (DemoException)
        {
            foreach (string line in fleet.Servers.SelectMany(server => server.LastLines.Select(line => $"{server.Name}: {line}")))
            {
                Console.Error.WriteLine(line);
            }

            throw;
        }
    }
}
