using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Changes which DNS names and records the fleet manages.</summary>
internal sealed class DnsNameService(
    FleetRequests requests,
    NewNameCheck check,
    CdnWarnings warnings,
    NameImpact impacts,
    IFleetSecrets secrets
)
{
    // Together with the timeout of a command, this must stay below the CLI's timeout.
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(12);

    /// <summary>The records that the fleet could adopt.</summary>
    public async Task<DnsRecordResponse[]> ListUnmanagedAsync(CancellationToken cancellationToken)
    {
        await requests.WaitForAgreementAsync(Command.KindOneofCase.AdoptRecords, cancellationToken).ConfigureAwait(false);
        FleetData fleet = requests.Fleet;
        return
        [
            .. fleet.Names.Found.Select(one => new DnsRecordResponse(
                one.RecordId,
                one.Name,
                one.Address,
                fleet.NodeByRecord(one.Address)?.Name,
                one.IsProxied,
                one.Comment.NullIfEmpty()
            )),
        ];
    }

    /// <summary>Adopts all of them.</summary>
    public async Task<DnsAdoptionResponse> AdoptAsync(CancellationToken cancellationToken)
    {
        DnsRecordResponse[] records = await ListUnmanagedAsync(cancellationToken).ConfigureAwait(false);
        if (records.Length == 0)
        {
            return new DnsAdoptionResponse(records, Completed: true);
        }

        HashSet<string> ids = [.. records.Select(record => record.Id)];
        var adopt = new AdoptRecords { RecordIds = { ids } };
        await requests.SendAsync(new Command { AdoptRecords = adopt }, cancellationToken).ConfigureAwait(false);
        bool isDone = await requests
            .WaitAsync(fleet => !fleet.Names.Found.Any(record => ids.Contains(record.RecordId)), LeaderTimeout, cancellationToken)
            .ConfigureAwait(false);
        return new DnsAdoptionResponse(records, isDone);
    }

    /// <summary>Adds a name, or makes it the primary one. <see cref="NameRollout"/> puts it into use.</summary>
    public async Task<DnsNameResponse> SetAsync(SetDnsNameRequest request, CancellationToken cancellationToken)
    {
        string name = DomainName.TryParse(request.Name, out string parsed)
            ? parsed
            : throw OperatorException.Invalid("The name must be a fully qualified domain name, such as vpn.example.com.");
        await requests.WaitForAgreementAsync(Command.KindOneofCase.SetName, cancellationToken).ConfigureAwait(false);

        // The first name comes from a configuration file, a moment after the start.
        await requests.WaitAsync(fleet => fleet.Names.Primary.Length > 0, LeaderTimeout, cancellationToken).ConfigureAwait(false);
        string? unverified = await check.RequireAsync(requests.Fleet, name, cancellationToken).ConfigureAwait(false);
        AccessImpact? impact = request.Primary ? impacts.RequirePrimary(requests.Fleet, name, request.Force) : null;
        var set = new SetName { Name = name, IsPrimary = request.Primary };
        await requests.SendAsync(new Command { SetName = set }, cancellationToken).ConfigureAwait(false);
        string?[] notes = [unverified, WarnOfOwnCertificate(name), WarnOfSharedCertificate()];
        return new DnsNameResponse(name, requests.Fleet.Names.Primary == name ? "primary" : "standby", [.. notes.OfType<string>()], impact);
    }

    /// <summary>Stops serving a name.</summary>
    public async Task<DnsNameResponse> RetireAsync(RetireDnsNameRequest request, CancellationToken cancellationToken)
    {
        // A node that has just started reports its configured name a moment later.
        await requests.WaitAsync(fleet => !fleet.Names.Served.IsEmpty, LeaderTimeout, cancellationToken).ConfigureAwait(false);
        AccessImpact? impact = impacts.RequireRetirement(requests.Fleet, request.Name, request.Force);
        var retire = new RetireName { Name = request.Name, LeaveRecords = request.LeaveRecords };
        await requests.SendAsync(new Command { RetireName = retire }, cancellationToken).ConfigureAwait(false);
        if (request.LeaveRecords)
        {
            return new DnsNameResponse(request.Name, "forgotten", Impact: impact);
        }

        bool isDone = await requests
            .WaitAsync(fleet => !fleet.Names.IsKnown(request.Name), LeaderTimeout, cancellationToken)
            .ConfigureAwait(false);
        return new DnsNameResponse(request.Name, isDone ? "retired" : "retiring", Impact: impact);
    }

    /// <summary>Serves a new name through the DNS provider's proxy.</summary>
    public async Task<DnsNameResponse> ProxyAsync(string name, CancellationToken cancellationToken)
    {
        string? unverified = await check.RequireAsync(requests.Fleet, name, cancellationToken).ConfigureAwait(false);
        await requests.SendAsync(new Command { ProxyName = new ProxyName { Name = name } }, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<string> general = await warnings.ForAsync(name, cancellationToken).ConfigureAwait(false);
        string?[] notes = [impacts.WarnOfUnusedCdn(requests.Fleet), .. general, unverified];
        return new DnsNameResponse(name, "proxied", [.. notes.OfType<string>()]);
    }

    private string? WarnOfSharedCertificate() =>
        requests.Fleet.Secrets.Secrets.ContainsKey(SecretNames.Acme) && !DomainHealth.HasSeparateCertificates(requests.Fleet)
            ? "Until you run 'nexaloak upgrade finish', one certificate lists all names, and public certificate logs keep it."
            : null;

    private string? WarnOfOwnCertificate(string name) =>
        !requests.Fleet.Secrets.Secrets.ContainsKey(SecretNames.Acme)
        && secrets.Read(RevisionSecrets.Latest(requests.Fleet, SecretNames.DomainTls)) is { } pem
        && !DomainCertificates.Covers(pem, name)
            ? $"Your certificate does not cover {name}, so the name is not used yet. Set certificates for all names with "
                + $"'nexaloak secrets set {SecretNames.DomainTls} --file FILE', or run 'nexaloak dns certificate enable --agree'."
            : null;
}
