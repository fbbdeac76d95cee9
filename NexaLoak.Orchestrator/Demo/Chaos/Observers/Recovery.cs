using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.Verdicts;
using NexaLoak.Orchestrator.Demo.Chaos.World;

namespace NexaLoak.Orchestrator.Demo.Chaos.Observers;

/// <summary>Waits for the fleet to recover after the last fault, and reads its final state.</summary>
internal sealed class Recovery(ChaosFleet fleet, FleetMonitor monitor, UserWorkload workload)
{
    /// <summary>The user whose traffic is compared with the probes.</summary>
    public const string ProbeUser = "judge";

    private const int MaxSeconds = 180;

    /// <summary>Waits up to three minutes for the fleet to recover.</summary>
    /// <returns>What has not recovered; <c>null</c> if everything has.</returns>
    public async Task<string?> AwaitServiceAsync(CancellationToken cancellationToken)
    {
        double deadline = fleet.Now + MaxSeconds;
        while (await FindProblemAsync(cancellationToken) is { } problem)
        {
            if (fleet.Now > deadline)
            {
                return $"{MaxSeconds} s after the last fault, {problem}";
            }

            fleet.Log($"not recovered yet: {problem}");
            await Task.Delay(TimeSpan.FromSeconds(2), cancellationToken);
        }

        return null;
    }

    /// <summary>Waits for the last traffic reports and for orders in progress. The probes must have ended.</summary>
    public async Task<FinalState> SettleAsync(string? problem, CancellationToken cancellationToken)
    {
        double began = fleet.Now;
        while (true)
        {
            ApiAnswer user = await fleet.OperateAsync(HttpMethod.Get, $"users/{ProbeUser}", body: null, cancellationToken);
            ApiAnswer clouds = await fleet.OperateAsync(HttpMethod.Get, "clouds", body: null, cancellationToken);
            bool isRead = user.IsOk && clouds.IsOk;
            string? unread = isRead ? null : $"the fleet does not report its traffic and servers: {(user.IsOk ? clouds : user)}";
            var final = new FinalState(
                [.. new[] { problem, unread }.OfType<string>()],
                user.IsOk ? user.Body.GetProperty("downloadBytes").GetInt64() : 0,
                fleet.Services.Clouds.Datacenter.Machines.Length,
                clouds.IsOk ? clouds.Body.GetProperty("managedServers").GetInt32() : 0,
                fleet.Machines.PeakServers,
                OutsideServices.MaxServers
            );
            bool isSettled =
                isRead && final.BilledServers == final.ManagedServers && final.CountedBytes >= AccountingCheck.MinBytes(fleet.History);
            if (fleet.Now - began > (isSettled ? AccountingCheck.ReportSeconds : MaxSeconds))
            {
                return final;
            }

            await Task.Delay(TimeSpan.FromSeconds(2), cancellationToken);
        }
    }

    private async Task<string?> FindProblemAsync(CancellationToken cancellationToken)
    {
        double since = fleet.Now - 5;
        PageProbe[] loaded = [.. fleet.History.Probes.Where(probe => probe.At >= since && probe.IsLoaded)];
        IReadOnlyList<string> published = monitor.Published;
        ChaosServer[] expected = Array.FindAll(fleet.Servers, server => !server.IsDestroyed && !server.Removal.IsRequested);
        return published.Count == 0 ? "DNS has no address"
            : published.FirstOrDefault(endpoint => !Array.Exists(loaded, probe => probe.Endpoint == endpoint)) is { } dead
                ? $"{dead} is in DNS and loads no page"
            : Array.Find(expected, server => !Array.Exists(loaded, probe => probe.Server == server.Name)) is { } down
                ? $"{down.Name} loads no page"
            : !await workload.ReadAllAsync(cancellationToken) ? "a voter gives no confirmed answer"
            : await workload.FindWrongAccessAsync(published, cancellationToken);
    }
}
