using System.Security.Cryptography;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Sets up the admin URL: a name that leads only to voters, and a secret path.</summary>
internal sealed class AdminNameService(FleetRequests requests, NewNameCheck check, IAdminSite site, IFleetSecrets secrets) : IAdminUrl
{
    private const int PathDigits = 32;

    /// <summary>Adds the name. The path stays the same for as long as its secret exists.</summary>
    public async Task<AdminNameResponse> SetAsync(string typed, RequestContext context)
    {
        string name = DomainName.TryParse(typed, out string parsed)
            ? parsed
            : throw OperatorException.Invalid("The name must be a fully qualified domain name, such as office.example.com.");
        await requests.WaitForAgreementAsync(Command.KindOneofCase.SetAdminName, context.Cancellation);
        FleetData fleet = requests.Fleet;
        site.RequirePort(fleet, name);
        string? unverified = await check.RequireAsync(fleet, name, context.Cancellation);
        await context.SendAsync(new Command { SetAdminName = new SetAdminName { Name = name } });
        if (!fleet.Secrets.Secrets.ContainsKey(SecretNames.AdminPath))
        {
            string path = RandomNumberGenerator.GetHexString(PathDigits, lowercase: true);
            await secrets.ReplaceAsync(fleet, SecretNames.AdminPath, path, context.Caller.Name, context.Cancellation);
        }

        bool getsCertificate =
            fleet.Secrets.Secrets.ContainsKey(SecretNames.Acme)
            || DomainCertificates.Covers(secrets.Read(SecretNames.AdminTls) ?? "", name);
        string? uncertified = getsCertificate
            ? null
            : $"The URL works once you set a certificate for {name} with 'nexaloak secrets set {SecretNames.AdminTls} --file FILE'.";
        return new AdminNameResponse(name, UrlIn(requests.Fleet), [.. ((string?[])[unverified, uncertified]).OfType<string>()]);
    }

    /// <inheritdoc/>
    public string? UrlIn(FleetData fleet) =>
        fleet.Names.Admin is { Length: > 0 } name && secrets.Read(SecretNames.AdminPath) is { } path
            ? new UriBuilder(Uri.UriSchemeHttps, name, site.RequirePort(fleet, name), path).Uri.AbsoluteUri
            : null;
}
