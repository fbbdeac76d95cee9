using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Founds the fleet or starts its stopped nodes, and finds the voter that takes the later stages' commands.</summary>
internal sealed class ClusterStage(UpPlan plan, FleetConnections connections, UpProgress progress, Func<NodeStatus, Task> saveProfile)
{
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromMinutes(1);

    public async Task<(ServerConnection Connection, NodeStatus Status)> RunAsync(CancellationToken cancellationToken)
    {
        PlannedServer? founder = plan.Servers.FirstOrDefault(server => server.Founds);
        string task = plan.Request.Backup is { } backup ? $"restoring {backup.Title}" : "founding the fleet";
        progress.Begin("cluster", founder is null ? "connecting to the fleet" : $"{task} on {founder.Name}");
        if (plan.Request.Cluster is { } recovered && !SavedAuthority.IsIn(plan.Directory.Location))
        {
            progress.Detail(plan.Request.Keys.Authority?.Cluster == recovered ? "using the recovery file's CA" : "creating a new CA");
            SavedAuthority.Provide(plan.Directory.Location, recovered, plan.Request.Keys.Authority);
        }

        if (founder is not null)
        {
            await FoundAsync(founder, cancellationToken);
        }

        await Task.WhenAll(plan.Servers.Where(server => server.IsStopped).Select(server => StartAsync(server, cancellationToken)));
        if (plan.Servers.Any(server => server.HasMoved))
        {
            await MoveAsync(cancellationToken);
        }

        (ServerConnection Connection, NodeStatus Status) voter = await WaitForVoterAsync(
            status => status.Picture?.Fresh == true,
            cancellationToken
        );
        plan.Directory.MarkFounded();

        // A backup of an older version leaves the new features off. Only its exit nodes may still run that version.
        if (
            founder is not null
            && plan.Request.Backup is { Fleet: var saved }
            && CommandKinds.AwaitsFinish(saved)
            && voter.Status.Nodes.All(node => node.Name == founder.Name)
        )
        {
            await voter.Connection.ChangeAsync("activate this version's features", ["upgrade", "finish"], cancellationToken);
        }

        return voter;
    }

    private async Task<(ServerConnection, NodeStatus)> WaitForVoterAsync(Predicate<NodeStatus> isReady, CancellationToken cancellationToken)
    {
        SshTarget[] candidates =
        [
            .. plan.Servers.Where(server => !server.IsNew || server.Founds).Select(server => connections[server.Facts.Host].Target),
            .. plan
                .KnownServers.ExceptBy(plan.Servers.Select(server => server.Name), server => server.Name)
                .Select(server => server.Target),
        ];
        string cluster = plan.Directory.Read()!.Cluster;
        (ServerConnection Connection, NodeStatus Status)? voter = await Polling.UntilAsync(
            () => connections.FindVoterAsync(candidates, cluster, cancellationToken),
            found => found is { Status: var status } && isReady(status),
            ElectionTimeout,
            cancellationToken
        );
        return voter is { } last && isReady(last.Status)
            ? last
            : throw new OperatorException(
                voter?.Status.Verdict is { } verdict
                    ? UpProgress.Printable($"{verdict.Headline}. {verdict.You}")
                    : "The fleet has no leader, or none of these servers is a voter. Run 'nexaloak status' and 'nexaloak doctor' on them."
            );
    }

    // This needs no leader, which the old addresses may prevent. A node that was stopped during the checks reports its address only now.
    private async Task MoveAsync(CancellationToken cancellationToken)
    {
        (ServerConnection voter, NodeStatus status) = await WaitForVoterAsync(status => status.Nodes.Count > 0, cancellationToken);

        // If the fleet stays without a leader, the operator's next command must still find these servers.
        await saveProfile(status);
        string[] moves =
        [
            .. from server in plan.Servers
            where server.HasMoved
            let address = PublicAddress.OfMember(server.Facts, status, plan.KnownServers)
            where !address.Wanted.Equals(address.Listed)
            select $"{server.Name}={address.Wanted}",
        ];
        if (moves.Length > 0)
        {
            progress.Detail($"setting new addresses: {string.Join(", ", moves)}");
            try
            {
                await voter.ChangeAsync("set the addresses", ["address", "set", .. moves], cancellationToken);
            }
            catch (OperatorException error) when (status.Problems?.Any(problem => problem.Code == FindingCodes.VoterLost) is true)
            {
                throw new OperatorException($"{error.Message} If the voter stays down, first run 'nexaloak node takeover'.", error);
            }

            // A node restarts at its new address.
            await WaitForVoterAsync(
                now => now.Picture?.Fresh == true && now.Servers!.Any(server => server.Id == now.Node && server.State != "new"),
                cancellationToken
            );
        }
    }

    private async Task FoundAsync(PlannedServer founder, CancellationToken cancellationToken)
    {
        if (plan.NewZone is { } zone)
        {
            plan.Directory.Create(plan.Request.Domain, zone, founder.Address);
        }

        plan.Directory.Protect();
        plan.Directory.ForgetPanel();
        if (plan.Panel is { } panel)
        {
            plan.Directory.MarkPanel(panel.Service.Description);
        }

        progress.Detail($"the fleet's CA is in {plan.Directory.Location}");
        string files;
        if (plan.Request.Backup is { } backup)
        {
            files = await RestoredFounder.FilesAsync(plan, backup, founder);
            plan.Directory.MarkRestored(backup);
        }
        else
        {
            files = plan.Directory.FounderFiles(plan.Request.Token!.Value, founder.HasAddress, founder.Ipv6, founder.VpnPort);
        }

        await connections[founder.Facts.Host].StepAsync("start the first node", ["found"], files, cancellationToken);
    }

    private async Task StartAsync(PlannedServer server, CancellationToken cancellationToken)
    {
        ServerConnection connection = connections[server.Facts.Host];
        if (server.Name == FleetDirectory.Founder && !plan.Directory.IsFounded && plan.Request.Token is { } token)
        {
            // A node's first start fails if Cloudflare refuses the token there, and the operator may have a new one by now.
            await connection.StepAsync("store the token", ["replace_token"], token.Value, cancellationToken);
        }

        await connection.StepAsync("start its node", ["start_node"], "", cancellationToken);
        progress.Detail($"{server.Name}: started");
    }
}
