using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Makes join tokens on a server that votes.</summary>
internal sealed class JoinTokens(LinkSite site, FleetRequests requests, TimeProvider time) : IJoinTokens
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public Task<string> MakeAsync(string name, string address, TimeSpan validity, byte[]? secret, CancellationToken cancellationToken) =>
        MakeAsync(name, address, validity, secret, isForEntry: false, cancellationToken);

    /// <summary>The same, optionally for a server that joins as an entry server.</summary>
    public async Task<string> MakeAsync(
        string name, string address, TimeSpan validity, byte[]? secret, bool isForEntry, CancellationToken cancellationToken)
    {
        await requests.WaitForAgreementAsync(Command.KindOneofCase.OfferJoin, cancellationToken);
        await PendingRemoval.WaitAsync(requests, name, address, time, cancellationToken);

        // When a fleet has just started, who votes and where the ports are is told a moment later.
        await requests.WaitAsync(fleet => fleet.ReachableVoters.Any(), Patience, cancellationToken);
        var token = new JoinToken(Authority(), secret ?? RandomNumberGenerator.GetBytes(JoinToken.SecretBytes), RequireVoters(requests.Fleet));
        var hash = ByteString.CopyFrom(token.SecretHash);
        if (requests.Fleet.Membership.Offers.GetValueOrDefault(JoinCommands.Digits(hash)) is not { Key.IsEmpty: false })
        {
            var offer = new OfferJoin { SecretHash = hash, Name = name, Address = address, ExpiresUnixMs = (time.GetUtcNow() + validity).ToUnixTimeMilliseconds() };
            await requests.SendAsync(
                isForEntry ? new Command { OfferEntryJoin = offer } : new Command { OfferJoin = offer }, cancellationToken);
            if (secret is null && !requests.Fleet.Membership.Offers.ContainsKey(JoinCommands.Digits(hash)))
            {
                throw RequestContext.Repeated("join token");
            }
        }

        return token.ToString();
    }

    private byte[] Authority()
    {
        using var authority = X509Certificate2.CreateFromPem(File.ReadAllText(site.AuthorityFile));
        return LinkAuthority.HashOf(authority);
    }

    private static IPEndPoint[] RequireVoters(FleetData fleet)
    {
        IPEndPoint[] voters = [.. fleet.ReachableVoters.Select(node => IPEndPoint.Parse(node.Profile.FleetAddress)).Take(JoinToken.MostVoters)];
        return voters.Length > 0 ? voters : throw new OperatorException(
            "No voter has a fleet port, so servers cannot join. Add \"fleet\": \"ADDRESS:7401\" to a voter's entry in members, "
                + "identically on all servers, and restart them one at a time.");
    }
}
