using System.Security.Cryptography;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>
/// Lets an empty server download this voter's package with curl, while its join token is unused. It uses the fleet port, because a new
/// server must not learn the admin URL.
/// </summary>
internal sealed class PackageDownload(
    OwnPackage package,
    PortGate gate,
    PeerAuthentication credentials,
    NodeDescription self,
    FleetState state,
    TimeProvider time
)
{
    /// <summary>The TLS server name under which the fleet port asks for no client certificate, and serves nothing else.</summary>
    public static string ServerNameOf(PortGate gate) => $"www.{gate.ServerName}";

    /// <summary>The shell command that installs the package and joins. If this voter has no package, it only joins.</summary>
    public string CommandFor(string token, bool isForEntry)
    {
        string join = $"nexaloak node join {token}";
        if (
            !package.IsAvailable
            || state.View.Fleet.Nodes.GetValueOrDefault(self.Name)?.Profile.FleetAddress is not { Length: > 0 } address
            || !JoinToken.TryParse(token, out JoinToken? parsed)
        )
        {
            return join;
        }

        // With -k, curl still enforces the pinned key.
        var certificate = credentials.CreateClientOptions(credentials.Identity.NodeId).ClientCertificateContext!.TargetCertificate;
        string pin = Convert.ToBase64String(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
        return $"cd \"$(mktemp -d)\" && apt-get update && apt-get install -y curl {(isForEntry ? "haproxy" : "wireguard-tools")} && "
            + $"curl -fsSk --pinnedpubkey sha256//{pin} --connect-to ::{address} -o nexaloak.deb "
            + $"https://{ServerNameOf(gate)}/{Convert.ToHexStringLower(parsed.SecretHash)} && "
            + $"apt-get install -y ./nexaloak.deb && {join}";
    }

    /// <summary>Answers a request under that name. Its path is the hash of the join token's secret.</summary>
    public async Task ServeAsync(HttpContext context)
    {
        if (
            state.View.Fleet.Membership.Offers.GetValueOrDefault(context.Request.Path.ToString().TrimStart('/'))
                is { Key.IsEmpty: true } offer
            && offer.ExpiresUnixMs > time.GetUtcNow().ToUnixTimeMilliseconds()
            && await package.FindAsync(context.RequestAborted) is { } file
        )
        {
            await using FileStream content = File.OpenRead(file);
            context.Response.ContentLength = content.Length;
            await content.CopyToAsync(context.Response.Body, context.RequestAborted);
            return;
        }

        context.Response.StatusCode = StatusCodes.Status404NotFound;
    }
}
