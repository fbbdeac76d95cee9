using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Clouds;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Rents servers and gives them back when an operator says so.</summary>
internal sealed class MachineDesk(
    IRaft raft, FleetState state, FleetRequests requests, CloudPlanReader plans, MachineOrders orders, TimeProvider time)
{
    private const int IdBytes = 8;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private long NowUnixMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Orders a server.</summary>
    /// <param name="replaces">The server that it takes the place of; empty for none.</param>
    /// <param name="cloud">Where it is to be rented; <c>null</c> for wherever is best.</param>
    /// <param name="region">In which place of that provider; <c>null</c> for any.</param>
    /// <param name="isDryRun">Only say what would happen.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Id of the order, or what would happen.</returns>
    public Task<string> OrderAsync(string replaces, string? cloud, string? region, bool isDryRun, CancellationToken cancellationToken) =>
        OrderAsync(RandomNumberGenerator.GetHexString(IdBytes * 2, lowercase: true), replaces, cloud, region, isDryRun, cancellationToken);

    private async Task<string> OrderAsync(
        string id, string replaces, string? cloud, string? region, bool isDryRun, CancellationToken cancellationToken)
    {
        CloudPlan plan = await ReadPlanAsync(cancellationToken).ConfigureAwait(false);
        FleetData fleet = state.View.Fleet;
        if (replaces.Length > 0 && !fleet.Nodes.ContainsKey(replaces))
        {
            throw new OperatorException($"The fleet has no server {FleetRules.ToText(replaces)}. 'nexaloak status' lists all.");
        }

        ICloud[] clouds = [.. plan.Clouds.Where(one => cloud is null || one.Name == cloud).Where(one => region is null || one.Regions.Contains(region))];
        if (clouds.Length == 0)
        {
            throw new OperatorException($"The document names no such provider or place. It has {Words.List([.. plan.Clouds.SelectMany(one => one.Regions.Select(place => $"{one.Name}/{place}"))])}.");
        }

        OrderMachine order = await PrepareAsync(id, replaces, clouds, region, cancellationToken).ConfigureAwait(false);
        if (isDryRun)
        {
            string what = $"A server in {order.Cloud}/{order.Region} for {MachineGates.Money((long)order.MonthlyCents)} a month";
            string then = replaces.Length > 0 ? $"{what} would take the place of {replaces}, which leaves the fleet afterwards." : $"{what} would be added.";
            return MachineGates.WhyNotOrder(state.View.Fleet, order, NowUnixMs) is { } refusal ? $"{then} But that is refused: {refusal}" : then;
        }

        await requests.SendAsync(MachineOrders.CommandFor(fleet, order), cancellationToken).ConfigureAwait(false);
        return order.Id;
    }

    /// <summary>Brings the fleet to a number of servers that serve.</summary>
    /// <param name="fleet">The state to count in, from a linearizable read.</param>
    /// <param name="wanted">The number.</param>
    /// <param name="wait">How long surplus servers stay after they have left the domain.</param>
    /// <param name="isDryRun">Only say what would happen.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<string> ScaleAsync(FleetData fleet, int wanted, TimeSpan wait, bool isDryRun, CancellationToken cancellationToken)
    {
        int count = MachinePlanner.Count(fleet);
        return wanted == count ? string.Create(CultureInfo.InvariantCulture, $"{count} servers serve already, or will soon.")
            : wanted > count ? await AddAsync(fleet, wanted, isDryRun, cancellationToken).ConfigureAwait(false)
            : await SpareAsync(fleet, count - wanted, wait, isDryRun, cancellationToken).ConfigureAwait(false);
    }

    private async Task<string> AddAsync(FleetData fleet, int wanted, bool isDryRun, CancellationToken cancellationToken)
    {
        var text = new StringBuilder();
        for (int count = MachinePlanner.Count(fleet); count < wanted; count = Math.Max(count + 1, MachinePlanner.Count(fleet)))
        {
            // Requests that count the same orders derive the same ID, and so add one server between them.
            string id = MachineNeed.IdInTerm(MachineNeed.IdOf(["scale", .. fleet.Machines.Machines.Keys]), raft.Status.Term);
            string answer = await OrderAsync(id, "", cloud: null, region: null, isDryRun, cancellationToken).ConfigureAwait(false);
            fleet = state.View.Fleet;
            text.Append(isDryRun ? answer : $"{fleet.Machines.Machines[answer].Name} is ordered. 'nexaloak status' shows how far it is.")
                .Append('\n');
        }

        return text.ToString().TrimEnd();
    }

    private async Task<string> SpareAsync(FleetData fleet, int surplus, TimeSpan wait, bool isDryRun, CancellationToken cancellationToken)
    {
        FleetNode[] spare = [.. MachinePlanner.Spare(fleet, NowUnixMs).Take(surplus)];
        if (spare.Length == 0)
        {
            throw new OperatorException("No server can be spared: only rented ones without a vote are given back. Take others out with 'nexaloak remove'.");
        }

        var scale = new ScaleDown
        {
            RaftIds = { spare.Select(node => node.RaftId) },
            DueUnixMs = NowUnixMs + (long)wait.TotalMilliseconds,
            Staying = DeletionCommands.CountStaying(fleet),
        };
        IEnumerable<Command> removals = isDryRun ? []
            : CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ScaleDown) ? [new Command { ScaleDown = scale }]
            : spare.Select(node => new Command { RemoveNode = MachineOrders.Leave(node.Name, wait, NowUnixMs) });
        foreach (Command removal in removals)
        {
            await requests.SendAsync(removal, cancellationToken).ConfigureAwait(false);
        }

        string names = Words.List([.. spare.Select(node => node.Name)]);
        string rest = spare.Length == surplus ? "" : string.Create(CultureInfo.InvariantCulture, $" {surplus - spare.Length} more can't be spared: only rented servers without a vote are given back.");
        return $"{names} {(isDryRun ? "would leave" : spare.Length == 1 ? "leaves" : "leave")} the domain now, and {(spare.Length == 1 ? "is" : "are")} given back {(wait == TimeSpan.Zero ? "at once" : $"after {Words.Duration((long)wait.TotalMilliseconds)}")}.{rest}";
    }

    private async Task<OrderMachine> PrepareAsync(
        string id, string replaces, ICloud[] clouds, string? region, CancellationToken cancellationToken)
    {
        string cause = replaces.Length > 0 ? $"in the place of {replaces}, {Machine.RequestedCause}" : Machine.RequestedCause;
        var need = new MachineNeed(id, cause) { Replaces = replaces, Removes = replaces.Length > 0 };
        try
        {
            return await orders.PrepareAsync(need, clouds, region, cancellationToken).ConfigureAwait(false);
        }
        catch (CloudException failure)
        {
            throw new OperatorException($"{Words.Sentence(failure.Message)} Put that right, or name another provider with --cloud.", failure);
        }
    }

    private async Task<CloudPlan> ReadPlanAsync(CancellationToken cancellationToken)
    {
        await requests.WaitForAgreementAsync(Command.KindOneofCase.OrderMachine, cancellationToken).ConfigureAwait(false);

        // The leader passes the limits on a moment after the document was set.
        await requests.WaitAsync(fleet => !plans.IsKnown || plans.Current.Limits == fleet.Machines.Limits, Patience, cancellationToken).ConfigureAwait(false);
        return plans.Current is { Limits: not null } plan ? plan : throw new OperatorException(
            plans.IsKnown ? "The fleet does not know where to rent servers. Name providers with 'nexaloak clouds FILE'." : "This server can't read the fleet's secrets. Give the command on one that votes.");
    }
}
