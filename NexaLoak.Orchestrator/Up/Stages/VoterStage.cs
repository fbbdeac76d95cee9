using System.Net;
using Grpc.Core;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.ControlChannel.Admitting;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Admits the first servers with the CA's key, and waits for their votes.</summary>
internal sealed class VoterStage(FleetDirectory directory, UpProgress progress)
{
    /// <summary>How many voters survive the loss of one.</summary>
    public const int FaultTolerant = 3;

    private static readonly TimeSpan VoteTimeout = TimeSpan.FromMinutes(5);

    /// <summary>The servers to admit, so that the fleet has its voters and spares. A pure function.</summary>
    /// <param name="servers">All servers of the fleet.</param>
    /// <param name="candidates">The names of those that the operator has given to <c>up</c>.</param>
    public static ServerEntry[] Choose(IReadOnlyList<ServerEntry> servers, IReadOnlyCollection<string> candidates) =>
        [
            .. servers
                .Where(server => !MayVote(server) && candidates.Contains(server.Name))
                .OrderBy(server => server.RaftId)
                .Take(FaultTolerant + Spares.DefaultCount - servers.Count(MayVote)),
        ];

    /// <summary>Whether a candidate serves, and has no copy of the state yet.</summary>
    public static bool HasWork(NodeStatus status, IReadOnlyCollection<string> candidates) =>
        status.Servers!.Any(server =>
            candidates.Contains(server.Id) && server is { State: "healthy", Role: not ("leader" or "voter" or "standby") }
        );

    /// <summary>Returns the names of the voters and of the standby.</summary>
    public async Task<string[]> RunAsync(NodeStatus status, IReadOnlyCollection<string> candidates, CancellationToken cancellationToken)
    {
        ServerStatus voter = status.Servers!.First(server => server.Id == status.Node);
        string[] serving = [.. status.Servers!.Where(server => server.State == "healthy").Select(server => server.Id)];
        string[] voters = [.. status.Servers!.Where(server => server.Role is "leader" or "voter" or "standby").Select(server => server.Id)];
        if (!HasWork(status, candidates))
        {
            progress.Begin("voters", "no server is left to admit");
            return voters;
        }

        progress.Begin(
            "voters",
            voters.Length < FaultTolerant
                ? "admitting servers, which takes about a minute; the VPN works already, but let this command finish"
                : "checking the spares"
        );
        var fleetPort = IPEndPoint.Parse(voter.FleetAddress ?? $"{voter.Address}:{FleetPorts.Fleet}");
        using var admitter = new Admitter(directory.LoadAuthority(), fleetPort);
        try
        {
            ServerEntry[] chosen = Choose(await admitter.ListAsync(cancellationToken), [.. candidates.Intersect(serving)]);
            if (chosen.Length > 0)
            {
                await admitter.AdmitAsync(chosen, cancellationToken);
                progress.Detail(
                    $"admitted {string.Join(", ", chosen.Select(server => server.Name))}; waiting for the fleet to assign the roles"
                );
            }

            // Nobody gets a vote until that standby returns or is replaced.
            if (status.Servers!.Any(FleetRoles.IsLostStandby))
            {
                return voters;
            }

            IReadOnlyList<ServerEntry> servers = await Polling.UntilAsync(
                () => admitter.ListAsync(cancellationToken),
                list => Awaited(list, serving).Length == 0,
                VoteTimeout,
                cancellationToken
            );
            return Awaited(servers, serving) is { Length: > 0 } late
                ? throw new OperatorException(
                    $"These servers are admitted, but have no copy of the state yet: {string.Join(", ", late)}. "
                        + $"Allow TCP port {FleetPorts.Raft} between all servers, and see 'nexaloak status'."
                )
                : [.. servers.Where(server => server.Votes).Select(server => server.Name)];
        }
        catch (RpcException failure) when (!cancellationToken.IsCancellationRequested)
        {
            throw new OperatorException(
                failure.StatusCode == StatusCode.FailedPrecondition
                    ? $"{voter.Id} refuses to admit voters: {failure.Status.Detail}"
                    : $"This machine can't reach {voter.Id} at {fleetPort} to admit voters: {RpcErrors.Describe(failure)} "
                        + "Allow that TCP port for this machine in the provider's firewall.",
                failure
            );
        }
    }

    private static bool MayVote(ServerEntry server) => server.Votes || server.IsAdmitted;

    private static string[] Awaited(IReadOnlyList<ServerEntry> servers, string[] serving) =>
        servers.Count(server => server.Votes) >= FaultTolerant
            ? []
            : [.. servers.Where(server => server is { IsAdmitted: true, Votes: false }).Select(server => server.Name).Intersect(serving)];
}
