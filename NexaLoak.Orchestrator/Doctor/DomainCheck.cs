using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Reads the domain as a stopped node would, with its own token.</summary>
internal sealed class DomainCheck(TimeProvider time) : IDoctorCheck
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <inheritdoc/>
    public string Name => "domain";

    /// <inheritdoc/>
    public async Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        CloudflareSettings settings = patient.Configuration.Dns;
        if (settings.TokenFile is not { } file || !patient.Votes || FleetTokenMarker.IsSet(patient.Configuration.DataDirectory))
        {
            return Finding.Ok("The fleet stores the token: 'nexaloak status' shows whether DNS updates work.");
        }

        using var client = new CloudflareClient(new CloudflareOptions { BaseAddress = settings.Api, Token = new CloudflareTokenFile(file) }, time);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            string name = settings.Domain;
            var domains = new CloudflareServiceDomains(client, settings);
            IReadOnlyList<DomainRecord> records = await domains.Find(name).ListAsync(patience.Token);
            if ((await domains.ReadZoneAsync(name, patience.Token)).Inactive is { } zone)
            {
                return Finding.Wrong(zone.Describe());
            }

            return Finding.Ok(
                $"The token can read {name}, which has {records.Count} address{(records.Count == 1 ? "" : "es")}."
            );
        }
        catch (DnsException error)
        {
            return Finding.Wrong(error.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Finding.Wrong($"{settings.Api.Authority} did not answer within {Patience.TotalSeconds:0} s: check the network.");
        }
    }
}
