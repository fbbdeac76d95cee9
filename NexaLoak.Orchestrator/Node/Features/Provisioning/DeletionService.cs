using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Carries out an operator's decisions about deletions.</summary>
internal sealed class DeletionService(IRaft raft, FleetRequests requests, CloudPlanReader plans)
{
    /// <summary>The failure of a test whose server an operator has declared deleted.</summary>
    public const string Unconfirmed = "the provider has not confirmed the deletion of the test server";

    /// <summary>Exempts an unknown server or an orphaned address from automatic deletion.</summary>
    public Task<CloudServerResponse> KeepAsync(string name, CancellationToken cancellationToken) =>
        DecideAsync(name, ServerDecision.Keep, cancellationToken);

    /// <summary>Deletes an unknown server, an orphaned address, or the server of an unfinished order.</summary>
    public async Task<CloudServerResponse> DeleteAsync(string name, CancellationToken cancellationToken)
    {
        FleetData fleet = requests.Fleet;
        if (fleet.Machines.Of(name) is ({ IsComing: true } or { IsTest: true }) and var machine
            && !MachineMembers.IsNameTaken(fleet, machine))
        {
            await StepAsync(machine, MachineStage.Deleting, cancellationToken).ConfigureAwait(false);
            return CloudMapping.ToResponse(machine, "deleting");
        }

        return await DecideAsync(name, ServerDecision.Delete, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends a deletion that the provider cannot confirm.</summary>
    public async Task<CloudServerResponse> ForgetAsync(string name, CancellationToken cancellationToken)
    {
        Machine? machine = requests.Fleet.Machines.Of(name);
        if (machine is not { Stage: MachineStage.Deleting })
        {
            throw new OperatorException($"No server '{FleetRules.ToText(name)}' is being deleted. 'nexaloak status' lists those that are.")
            {
                Error = machine is null ? ApiError.NotFound : ApiError.Conflict,
            };
        }

        await StepAsync(machine, MachineStage.Gone, cancellationToken).ConfigureAwait(false);
        return CloudMapping.ToResponse(machine, "deleted");
    }

    /// <summary>Ends the pause after a restore, once the operator has decided on every unknown server.</summary>
    public async Task<AllowDeletionsResponse> AllowAsync(CancellationToken cancellationToken)
    {
        if (!DeletionRules.ArePaused(requests.Fleet, raft.Status.Term))
        {
            return new AllowDeletionsResponse(WasPaused: false, requests.Fleet.Machines.Deletions.PerHour);
        }

        // The leader may not have reached every provider yet, so an empty list in the state proves nothing.
        CloudInventory inventory = await ListAllAsync(cancellationToken).ConfigureAwait(false);
        FleetData fleet = requests.Fleet;
        if (inventory.Displaced(fleet).FirstOrDefault() is { } displaced)
        {
            throw new OperatorException(
                $"The address of {displaced.Name}, {displaced.Address}, now belongs to a server that the fleet has no record of. "
                    + $"Run 'nexaloak servers remove {displaced.Name} --delay 0', then keep or delete that server.");
        }

        string[] undecided =
        [
            .. from server in inventory.Unknown(fleet).Select(listed => listed.AsUnknown())
               where DeletionRules.DecisionOn(fleet, server.Key) == ServerDecision.None
               select server.Title,
            .. fleet.Machines.Costs.Addresses.Values.Where(address => address.IsUndecided).Select(address => address.Address),
        ];
        if (undecided.Length > 0)
        {
            throw new OperatorException(
                $"Decide on {Words.List(undecided)} first: 'nexaloak clouds keep SERVER' or 'nexaloak clouds delete SERVER'.");
        }

        Command allow = DeletionRules.AreReplicated(fleet) ? new() { AllowDeletions = new() } : InterimDecisions.Allow(raft.Status.Term);
        await requests.SendAsync(allow, cancellationToken).ConfigureAwait(false);
        return new AllowDeletionsResponse(WasPaused: true, fleet.Machines.Deletions.PerHour);
    }

    private async Task<CloudServerResponse> DecideAsync(string name, ServerDecision decision, CancellationToken cancellationToken)
    {
        FleetData fleet = requests.Fleet;
        if (fleet.Nodes.ContainsKey(name))
        {
            throw new OperatorException($"{name} is a member: "
                + $"'nexaloak servers remove {name}' removes it. Name an unknown server as CLOUD/ID.");
        }

        if (fleet.Machines.Costs.Addresses.ContainsKey(name))
        {
            bool deletes = decision == ServerDecision.Delete;
            await requests.SendAsync(new Command { DecideAddress = new() { Address = name, Deletes = deletes } }, cancellationToken)
                .ConfigureAwait(false);
            return new CloudServerResponse(name, Name: null, name, OrderId: null, deletes ? "deleting" : "kept");
        }

        bool isInterim = !DeletionRules.AreReplicated(fleet);
        if (isInterim && (raft.Status.Term < QuorumRecovery.TermGap || !InterimDecisions.HasRoom(fleet)))
        {
            throw new OperatorException(
                "This needs 'nexaloak upgrade finish'. Until then, delete the server at its provider, or remove its labels to keep it.")
            {
                Error = ApiError.UpgradeUnfinished,
            };
        }

        IEnumerable<UnknownServer> unknown = isInterim
            ? (await ListAllAsync(cancellationToken).ConfigureAwait(false)).Unknown(fleet).Select(listed => listed.AsUnknown())
            : fleet.Machines.Deletions.Unknown.Values;
        UnknownServer[] matches =
            [.. unknown.Where(one => name.Length > 0 && (name == one.Handle || name == one.Name || name == one.Address))];
        if (matches is not [var server])
        {
            throw new OperatorException($"'{FleetRules.ToText(name)}' matches {matches.Length} of the unknown servers that "
                + "'nexaloak clouds' lists. Name one as CLOUD/ID, or by its address.")
            {
                Error = matches.Length == 0 ? ApiError.NotFound : ApiError.Conflict,
            };
        }

        Command decide = isInterim
            ? InterimDecisions.Decide(server, decision)
            : new Command { DecideServer = new DecideServer { Key = server.Key, Decision = decision } };
        await requests.SendAsync(decide, cancellationToken).ConfigureAwait(false);
        return CloudMapping.ToResponse(server with { Decision = decision });
    }

    private async Task<CloudInventory> ListAllAsync(CancellationToken cancellationToken)
    {
        if (!plans.IsKnown)
        {
            throw OperatorException.Unavailable("This server cannot read the cloud config yet. Run the command on the leader.");
        }

        CloudInventory inventory = await CloudInventory.TakeAsync(plans.Current.Clouds, cancellationToken).ConfigureAwait(false);
        return inventory.Failures.Values.FirstOrDefault() is not { } failure ? inventory : throw OperatorException.Unavailable(
            $"{Words.Sentence(failure.Message)} The provider may have servers that are in use. Try again, or correct the cloud config.",
            failure);
    }

    private Task<CommandReply> StepAsync(Machine machine, MachineStage to, CancellationToken cancellationToken)
    {
        // A test without a failure counts as passed.
        string failure = !machine.IsTest || to == machine.Stage ? "" : to == MachineStage.Gone ? Unconfirmed : "an operator cancelled it";
        var step = new StepMachine { Id = machine.Id, From = machine.Stage, To = to, Failure = failure };
        return requests.SendAsync(new Command { StepMachine = step }, cancellationToken);
    }
}
