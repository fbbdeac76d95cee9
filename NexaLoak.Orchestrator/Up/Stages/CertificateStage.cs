using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Gets the domain's certificate, unless the fleet has one.</summary>
internal sealed class CertificateStage(UpPlan plan, ServerConnection voter, UpProgress progress)
{
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        JsonNode certificate = await voter.AskJsonAsync(["certificate"], cancellationToken);
        if (certificate["expiresAt"] is { } expiry)
        {
            string renewal = certificate["renewedBy"] is null ? ", and the fleet does not renew it" : "";
            string state = (DateTimeOffset)expiry > DateTimeOffset.UtcNow ? "is valid until" : "expired at";
            progress.Begin("certificate", $"the fleet's certificate {state} {expiry}{renewal}");
            return;
        }

        progress.Begin("certificate", $"getting a certificate for {plan.Request.Domain} from Let's Encrypt");
        if (!plan.NeedsCertificate)
        {
            throw new OperatorException("The fleet has no certificate, and Let's Encrypt's terms were not accepted: add --agree.");
        }

        if (plan.Request.Token is { } token && !plan.Servers.Any(server => server.Founds))
        {
            // An earlier run may have failed here because Cloudflare refused its token on the server.
            await voter.StoreTokenAsync(token.Value, cancellationToken);
        }

        await voter.ChangeAsync("get the certificate", ["certificate", "get", "--agree"], cancellationToken);
    }
}
