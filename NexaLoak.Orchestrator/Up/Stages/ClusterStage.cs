using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Founds the fleet or starts its stopped nodes, and finds the voter that takes the later stages' commands.</summary>
internal sealed class ClusterStage(UpPlan plan, FleetConnections connections, UpProgress progress)
{
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromMinutes(1);

    public async Task<(ServerConnection Connection, NodeStatus Status)> RunAsync(CancellationToken cancellationToken)
    {
        PlannedServer? founder = plan.Servers.FirstOrDefault(server => server.Founds);
        progress.Begin("cluster", founder is null ? "connecting to the fleet" : $"founding the fleet on {founder.Name}");
        if (founder is not null)
        {
            await FoundAsync(founder, cancellationToken);
        }

        await Task.WhenAll(plan.Servers.Where(server => server.IsStopped).Select(server => StartAsync(server, cancellationToken)));
        SshTarget[] candidates =
        [
            .. plan.Servers.Where(server => !server.IsNew || server.Founds).Select(server => connections[server.Facts.Host].Target),
            .. plan.KnownServers.Select(server => server.Target),
        ];
        string cluster = plan.Directory.Read()!.Cluster;
        (ServerConnection Connection, NodeStatus Status)? voter = await Polling.UntilAsync(
            () => connections.FindVoterAsync(candidates, cluster, cancellationToken),
            found => found is { Status.Picture.Fresh: true },
            ElectionTimeout,
            cancellationToken
        );
        if (voter is not { Status.Picture.Fresh: true })
        {
            throw new OperatorException(
                "The fleet has no leader, or none of these servers is a voter. Run 'nexaloak status' and 'nexaloak doctor' on them."
            );
        }

        plan.Directory.MarkFounded();
        return voter.Value;
    }

    private async Task FoundAsync(PlannedServer founder, CancellationToken cancellationToken)
    {
        if (plan.NewZone is { } zone)
        {
            plan.Directory.Create(plan.Request.Domain, zone, founder.Address);
        }

        plan.Directory.Protect();
        progress.Detail($"the fleet's CA is in {plan.Directory.Location}");
        string files = plan.Directory.FounderFiles(plan.Request.Token!.Value, founder.HasAddress, founder.Ipv6);
        await connections[founder.Facts.Host].StepAsync("start the first node", ["found"], files, cancellationToken);
    }

    private async Task StartAsync(PlannedServer server, CancellationToken cancellationToken)
    {
        ServerConnection connection = connections[server.Facts.Host];
        if (server.Name == FleetDirectory.Founder && !plan.Directory.IsFounded)
        {
            // A node's first start fails if Cloudflare refuses the token there, and the operator may have a new one by now.
            await connection.StepAsync("store the token", ["replace_token"], plan.Request.Token!.Value, cancellationToken);
        }

        await connection.StepAsync("start its node", ["start_node"], "", cancellationToken);
        progress.Detail($"{server.Name}: started");
    }
}
