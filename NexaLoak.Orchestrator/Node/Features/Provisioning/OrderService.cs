using System.Security.Cryptography;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Clouds;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Provisions and deletes servers at an operator's request.</summary>
internal sealed class OrderService(IRaft raft, FleetRequests requests, CloudPlanReader plans, MachineOrders orders, TimeProvider time)
{
    private const int IdBytes = 8;
    private static readonly TimeSpan LimitsTimeout = TimeSpan.FromSeconds(10);

    private long NowUnixMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Orders a server. A dry run first checks the providers, and skips those that fail.</summary>
    public Task<OrderResponse> CreateAsync(CreateOrderRequest request, CancellationToken cancellationToken) =>
        CreateAsync(RandomNumberGenerator.GetHexString(IdBytes * 2, lowercase: true), request, FleetRequests.IsDryRun, cancellationToken);

    /// <summary>Brings the fleet to a number of servers that serve.</summary>
    /// <param name="fleet">The state to count in, from a linearizable read.</param>
    /// <param name="wanted">The number.</param>
    /// <param name="wait">How long surplus servers stay after their removal from DNS.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<ScaleResponse> ScaleAsync(FleetData fleet, int wanted, TimeSpan wait, CancellationToken cancellationToken)
    {
        int count = MachinePlanner.Count(fleet);
        List<OrderResponse> added = await AddAsync(fleet, wanted, cancellationToken).ConfigureAwait(false);
        string[] removed = wanted < count ? await RemoveAsync(fleet, count - wanted, wait, cancellationToken).ConfigureAwait(false) : [];
        return new ScaleResponse(wanted, count, added, removed, (int)wait.TotalSeconds);
    }

    private async Task<OrderResponse> CreateAsync(
        string id,
        CreateOrderRequest request,
        bool withChecks,
        CancellationToken cancellationToken
    )
    {
        CloudPlan plan = await ReadPlanAsync(cancellationToken).ConfigureAwait(false);
        (FleetData fleet, string replaces, string? region) = (requests.Fleet, request.Replaces ?? "", request.Region);
        if (replaces.Length > 0 && !fleet.Nodes.ContainsKey(replaces))
        {
            throw OperatorException.NotFound(ServerNameError.Explain(fleet, replaces));
        }

        ICloud[] clouds =
        [
            .. plan.Clouds.Where(one => one.Name == (request.Cloud ?? one.Name) && (region is null || one.Regions.Contains(region))),
        ];
        if (clouds.Length == 0)
        {
            string known = Words.List([.. plan.Clouds.SelectMany(one => one.Regions.Select(place => $"{one.Name}/{place}"))]);
            throw OperatorException.NotFound($"The cloud config has no such provider or region. It has {known}.");
        }

        IReadOnlyList<CloudCheck>? checks = withChecks
            ? await CloudChecks.RunAsync(clouds, plan.Limits, region, time, cancellationToken).ConfigureAwait(false)
            : null;
        string cause = replaces.Length > 0 ? $"to replace {replaces}, {Machine.RequestedCause}" : Machine.RequestedCause;
        var need = new MachineNeed(id, cause) { Replaces = replaces, Removes = replaces.Length > 0 };
        OrderMachine order = await orders
            .PrepareAsync(fleet, need, checks is null ? clouds : Usable(clouds, checks), region, cancellationToken)
            .ConfigureAwait(false);
        (order.KeepsCloud, order.KeepsRegion) = (request.Cloud is not null, region is not null);

        // A v1 dry run succeeds even if the order would be refused, and shows the price with the reason.
        if (
            RequestContext.Current is { IsDryRun: true, IsCompatibility: true }
            && MachineGates.WhyNotOrder(requests.Fleet, order, NowUnixMs) is { } refusal
        )
        {
            return OrderMapping.Refused(order, refusal) with { Checks = checks };
        }

        await requests.SendAsync(MachineOrders.CommandFor(fleet, order), cancellationToken).ConfigureAwait(false);
        return OrderMapping.ToResponse(requests.Fleet, id, NowUnixMs) with { Checks = checks };
    }

    private async Task<List<OrderResponse>> AddAsync(FleetData fleet, int wanted, CancellationToken cancellationToken)
    {
        List<OrderResponse> added = [];
        for (int count = MachinePlanner.Count(fleet); count < wanted; count = Math.Max(count + 1, MachinePlanner.Count(fleet)))
        {
            // Requests that count the same orders derive the same ID, and so add one server between them.
            string id = MachineNeed.IdInTerm(MachineNeed.IdOf(["scale", .. fleet.Machines.Machines.Keys]), raft.Status.Term);
            added.Add(await CreateAsync(id, new CreateOrderRequest(), withChecks: false, cancellationToken).ConfigureAwait(false));
            fleet = requests.Fleet;
        }

        return added;
    }

    private async Task<string[]> RemoveAsync(FleetData fleet, int surplus, TimeSpan wait, CancellationToken cancellationToken)
    {
        FleetNode[] spare = [.. MachinePlanner.Spare(fleet, NowUnixMs).Take(surplus)];
        if (spare.Length == 0)
        {
            throw new OperatorException(
                "No server can be removed: scaling down deletes only provisioned exit nodes. Remove other servers with "
                    + "'nexaloak servers remove'."
            );
        }

        var scale = new ScaleDown
        {
            RaftIds = { spare.Select(node => node.RaftId) },
            DueUnixMs = NowUnixMs + (long)wait.TotalMilliseconds,
            Staying = DeletionCommands.CountStaying(fleet),
        };
        IEnumerable<Command> removals = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ScaleDown)
            ? [new Command { ScaleDown = scale }]
            : spare.Select(node => new Command { RemoveNode = MachineOrders.Leave(node.Name, wait, NowUnixMs) });
        foreach (Command removal in removals)
        {
            await requests.SendAsync(removal, cancellationToken).ConfigureAwait(false);
        }

        return [.. spare.Select(node => node.Name)];
    }

    private static ICloud[] Usable(ICloud[] clouds, IReadOnlyList<CloudCheck> checks)
    {
        CloudCheck[] failures = [.. checks.Where(check => check.State is CloudCheck.Failed or CloudCheck.Unreachable)];
        ICloud[] usable = [.. clouds.Where(cloud => !Array.Exists(failures, failure => failure.Target == cloud.Name))];
        return usable.Length > 0
            ? usable
            : throw OperatorException.Unavailable(
                $"No provider can take the order. {string.Join(' ', failures.Select(failure => failure.Message))}"
            );
    }

    /// <summary>The cloud config, once the state has its limits.</summary>
    /// <exception cref="OperatorException">There is none.</exception>
    public async Task<CloudPlan> ReadPlanAsync(CancellationToken cancellationToken)
    {
        await requests.WaitForAgreementAsync(Command.KindOneofCase.OrderMachine, cancellationToken).ConfigureAwait(false);

        // The leader passes the limits on a moment after the document was set.
        await requests
            .WaitAsync(fleet => !plans.IsKnown || plans.Current.Limits == fleet.Machines.Limits, LimitsTimeout, cancellationToken)
            .ConfigureAwait(false);
        return plans.Current is { Limits: not null } plan
            ? plan
            : throw new OperatorException(
                plans.IsKnown
                    ? "No cloud provider is configured. Set providers with 'nexaloak clouds set FILE'."
                    : "This server can't read the fleet's secrets. Run the command on a voter."
            );
    }
}
