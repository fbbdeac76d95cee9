using System.Collections.Immutable;
using System.Globalization;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Carries out what an operator asks of the served names, and tells him in words what came of it.</summary>
internal sealed class DomainOperator(FleetState state, FleetRequests requests)
{
    // Together with the time that the fleet may take for a command, less than the operator's command waits.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(12);

    /// <summary>What would become the fleet's, one record a line.</summary>
    /// <exception cref="OperatorException">The fleet can't take over anything yet.</exception>
    public async Task<string> FindAsync(CancellationToken cancellationToken)
    {
        await requests.WaitForAgreementAsync(Command.KindOneofCase.AdoptRecords, cancellationToken).ConfigureAwait(false);
        ImmutableList<FoundRecord> found = state.View.Fleet.Names.Found;
        return found.Count == 0 ? "No record of others names a server of the fleet: there is nothing to adopt." : $"""
            {Records(found.Count)} of others {(found.Count == 1 ? "names a server" : "name servers")} of the fleet:
            {string.Join('\n', found.Select(Line))}
            Nothing was changed. Without --dry-run the fleet takes them over as they stand, with its own comment, its time to live and no proxy.
            """;
    }

    /// <summary>Lets the fleet take over all that it has found.</summary>
    /// <exception cref="OperatorException">The fleet refused, or there is no leader.</exception>
    public async Task<string> AdoptAsync(CancellationToken cancellationToken)
    {
        ImmutableList<FoundRecord> found = state.View.Fleet.Names.Found;
        if (found.Count == 0)
        {
            return await FindAsync(cancellationToken).ConfigureAwait(false);
        }

        HashSet<string> ids = [.. found.Select(record => record.RecordId)];
        await requests.SendAsync(new Command { AdoptRecords = new AdoptRecords { RecordIds = { ids } } }, cancellationToken).ConfigureAwait(false);
        bool done = await requests.WaitAsync(fleet => !fleet.Names.Found.Any(record => ids.Contains(record.RecordId)), Patience, cancellationToken).ConfigureAwait(false);
        return done
            ? $"{Records(found.Count)} now {(found.Count == 1 ? "belongs" : "belong")} to the fleet:\n{string.Join('\n', found.Select(Line))}"
            : $"The leader is about to take over {Records(found.Count)}. 'nexaloak status' shows what is left, and why.";
    }

    /// <summary>Gives up a name.</summary>
    /// <exception cref="OperatorException">The fleet refused, or there is no leader.</exception>
    public async Task<string> RetireAsync(string name, bool leaveRecords, CancellationToken cancellationToken)
    {
        // A node that has just started tells its configured name a moment later.
        await requests.WaitAsync(fleet => !fleet.Names.Served.IsEmpty, Patience, cancellationToken).ConfigureAwait(false);
        var retire = new RetireName { Name = name, LeaveRecords = leaveRecords };
        await requests.SendAsync(new Command { RetireName = retire }, cancellationToken).ConfigureAwait(false);
        if (leaveRecords)
        {
            return $"The fleet has forgotten {name}. Its records there are as they were: delete them by hand.";
        }

        bool done = await requests.WaitAsync(fleet => !fleet.Names.IsKnown(name), Patience, cancellationToken).ConfigureAwait(false);
        return done
            ? $"The fleet's records at {name} are deleted, and it is served no more."
            : $"The leader is about to delete the fleet's records at {name}. 'nexaloak status' shows what keeps it from that. If the token can't reach the "
                + "zone any more, run the command again with --leave-records.";
    }

    /// <summary>Has a new name lead through the DNS provider's network.</summary>
    /// <exception cref="OperatorException">The fleet refused, or there is no leader.</exception>
    public async Task<string> ProxyAsync(string name, CancellationToken cancellationToken)
    {
        await requests.SendAsync(new Command { ProxyName = new ProxyName { Name = name } }, cancellationToken).ConfigureAwait(false);
        return $"{name} leads to all servers through Cloudflare from now on, and subscriptions name it for each inbound that Cloudflare can carry (WebSocket and its like, over TLS). 'nexaloak dns retire {name}' ends that.";
    }

    private static string Records(int count) => count == 1 ? "1 record" : string.Create(CultureInfo.InvariantCulture, $"{count} records");

    private string Line(FoundRecord record)
    {
        string node = state.View.Fleet.NodeByAddress(record.Address)?.Name ?? "no server";
        string proxied = record.IsProxied ? ", proxied" : "";
        string comment = record.Comment.Length > 0 ? $", comment \"{record.Comment}\" (gets lost)" : "";
        return $"  {record.Name} A {record.Address} ({node}{proxied}{comment})";
    }
}
