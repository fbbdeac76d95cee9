using System.Net;
using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Joining;

/// <summary>
/// Takes this machine into a fleet. It trusts nobody at first: a voter has to show the authority that the token names, and to be one of its members, before it is told the
/// secret.
/// </summary>
internal sealed class Joiner(JoinToken token, JoinWish wish, string key, string dataDirectory)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    /// <summary>Joins through the first voter that answers. May be repeated with the same key: the fleet takes it for the same server.</summary>
    /// <exception cref="OperatorException">No voter answers, or the fleet does not take this server.</exception>
    public async Task<JoinedServer> JoinAsync(CancellationToken cancellationToken)
    {
        using var own = ECDsa.Create();
        own.ImportFromPem(key);
        using X509Certificate2 certificate = LinkKey.Wrap(own);
        var troubles = new List<string>();
        foreach (IPEndPoint voter in token.Voters)
        {
            try
            {
                return await AskAsync(voter, certificate, cancellationToken);
            }
            catch (RpcException refusal) when (refusal.StatusCode is StatusCode.FailedPrecondition)
            {
                throw new OperatorException(refusal.Status.Detail, refusal);
            }
            catch (RpcException failure) when (!cancellationToken.IsCancellationRequested)
            {
                troubles.Add($"{voter}: {RpcErrors.Describe(failure).TrimEnd('.')}");
            }
        }

        throw new OperatorException(
            $"No server of the fleet can be reached ({string.Join("; ", troubles)}). "
                + "Check that nexaloak is running there, and that this machine can reach their fleet ports. "
                + "If their addresses have changed, create a new token.");
    }

    private async Task<JoinedServer> AskAsync(IPEndPoint voter, X509Certificate2 certificate, CancellationToken cancellationToken)
    {
        var trust = new FirstContact(token);
        using GrpcChannel channel =
            LinkChannel.Open(voter, LinkAuthority.NameOf(token.Authority), certificate, trust.Accepts, wish.Address, isOneOff: true);
        var fleet = new FleetLink.FleetLinkClient(channel);
        HelloReply hello = await fleet.HelloAsync(new HelloRequest(), deadline: DateTime.UtcNow + Patience, cancellationToken: cancellationToken);
        string authority = trust.Verify(hello);
        var request = new JoinRequest
        {
            Secret = ByteString.CopyFrom(token.Secret),
            Name = wish.Name,
            ServicePort = (uint)wish.VpnPort,
            Country = wish.Country,
            Provider = wish.Provider,
            IsBehindNat = wish.IsBehindNat,
        };
        JoinReply reply = await fleet.JoinAsync(request, deadline: DateTime.UtcNow + Patience, cancellationToken: cancellationToken);
        var address = IPAddress.Parse(reply.Address);
        if (wish.IsBehindNat && reply.Address != PrivateAddress.Of(reply.RaftId))
        {
            throw new OperatorException(
                $"This server has joined as {reply.Name}, but the voters' version does not support servers behind NAT. "
                    + $"Upgrade nexaloak on the voters, remove {reply.Name}, and join with a new token.");
        }

        var shared = (JsonObject)JsonNode.Parse(reply.Configuration)!;
        if (wish.VpnPort != 0)
        {
            shared["vpn"]!["port"] = wish.VpnPort;
        }

        return new JoinedServer
        {
            Name = reply.Name,
            RaftId = reply.RaftId,
            Address = address,
            Shared = shared,
            Country = wish.Country,
            Provider = wish.Provider,
            Key = key,
            Authority = authority,
            DataDirectory = dataDirectory,
            HasAddress = IPAddress.IsLoopback(address) || NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(one => one.GetIPProperties().UnicastAddresses)
                .Any(one => one.Address.Equals(address)),
        };
    }
}
