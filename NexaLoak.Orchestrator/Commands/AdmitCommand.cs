using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Grpc.Core;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Features.ControlChannel.Admitting;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Remote;
using Raft.Transport.Grpc.Security;
using Command = System.CommandLine.Command;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers admit</c>: says which servers may vote, and renews the certificates of those that do.</summary>
internal static class AdmitCommand
{
    private const int FaultTolerantVoters = 3;

    private static readonly TimeSpan VoteTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan OutageTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private static readonly Argument<string[]> Names = new("SERVER")
    {
        Description = "The servers to admit. Without a name, list all servers and change nothing.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string?> Ask = new("--ask")
    {
        Description = "Fleet port of a voter, such as 203.0.113.1:7401. "
            + "The default is to try the configurations below --authority, then the voters published in DNS.",
        HelpName = "IP:PORT",
    };

    private static readonly Option<bool> Wait = new("--wait")
    {
        Description = "Wait until these servers vote or the fleet has three voters, for at most five minutes.",
    };

    public static Command Build()
    {
        Ask.Validators.Add(static result =>
            CheckedOption.Require(result, typed => IPEndPoint.TryParse(typed, out IPEndPoint? place) && place.Port != 0, "is not an address with a port, such as 203.0.113.1:7401."));
        var command = new Command(
            "admit", "Allow servers to become voters, or reissue their certificates. Run it on the machine that has ca.key.")
        {
            Names, AuthorityOption.Option, Ask, Wait,
        };
        command.WithExamples("nexaloak servers admit n4 n5 --authority fleet --wait", "nexaloak servers admit --authority fleet");
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string folder = AuthorityOption.Read(arguments);
        IAsyncEnumerable<IPEndPoint> voters = arguments.GetValue(Ask) is { } place
            ? new[] { IPEndPoint.Parse(place) }.ToAsyncEnumerable()
            : VoterSearch.FindAsync(folder, MainNameOf(folder), cancellationToken);
        string trouble = "", refusal = "";
        await foreach (IPEndPoint voter in voters)
        {
            bool hasMajority = false;
            try
            {
                using var admitter = new Admitter(Load(folder), voter);
                IReadOnlyList<ServerEntry> servers = await admitter.ListAsync(cancellationToken);
                hasMajority = true;
                string[] names = arguments.GetValue(Names) ?? [];
                TextWriter output = arguments.InvocationConfiguration.Output;
                await AdmitAsync(admitter, servers, names, output, cancellationToken);
                if (arguments.GetValue(Wait))
                {
                    TextWriter errors = arguments.InvocationConfiguration.Error;
                    output.WriteLine(await WaitForVotesAsync(admitter, names, errors, cancellationToken));
                }

                return 0;
            }
            catch (RpcException failure) when (failure.StatusCode is StatusCode.FailedPrecondition)
            {
                // A voter without a majority may be one that the fleet has replaced.
                refusal = hasMajority ? throw new OperatorException(failure.Status.Detail, failure) : failure.Status.Detail;
            }
            catch (RpcException failure) when (!cancellationToken.IsCancellationRequested)
            {
                trouble = $"Cannot query {voter}: {RpcErrors.Describe(failure)}";
            }
        }

        throw new OperatorException(refusal.Length > 0 ? refusal
            : trouble.Length == 0 ? $"No configuration below {folder} has a fleet port. Specify one with --ask, such as 203.0.113.1:7401."
            : $"{trouble} Check that nexaloak is running there and that its fleet port is reachable, or specify another voter "
                + "with --ask.");
    }

    private static async Task AdmitAsync(
        Admitter admitter, IReadOnlyList<ServerEntry> servers, string[] names, TextWriter output, CancellationToken cancellationToken)
    {
        if (names.FirstOrDefault(name => servers.All(server => server.Name != name)) is { } unknown)
        {
            throw new OperatorException($"The fleet has no server {unknown}. It has {string.Join(", ", servers.Select(server => server.Name))}.");
        }

        ServerEntry[] chosen = [.. servers.Where(server => names.Length == 0 || names.Contains(server.Name))];
        if (chosen.FirstOrDefault(server => server.Key.IsEmpty) is { } silent && names.Length > 0)
        {
            throw new OperatorException(
                $"{silent.Name} has not reported its key yet. Upgrade nexaloak there, and check that it is running."
            );
        }

        if (names.Length > 0)
        {
            await admitter.AdmitAsync(chosen, cancellationToken);
        }

        foreach (ServerEntry server in chosen)
        {
            string state = names.Length > 0 ? "may vote"
                : server.IsStandby ? "standby"
                : server.Votes ? "votes"
                : server.IsAdmitted ? "may vote" : "does not vote";
            output.WriteLine($"{server.Name}  {server.Address}  {state}  key {Fingerprint(server)}");
        }

        output.WriteLine(names.Length > 0
            ? "The fleet promotes them when it needs voters, once their VPN service has been up for a minute "
                + "(voting.provenAfterMs). Run this command without names to list the voters."
            : "To admit servers as voters, run the command again with their names.");
    }

    private static async Task<string> WaitForVotesAsync(
        Admitter admitter, string[] names, TextWriter errors, CancellationToken cancellationToken)
    {
        long started = Stopwatch.GetTimestamp();
        while (true)
        {
            IReadOnlyList<ServerEntry> servers = await ListThroughOutageAsync(admitter, errors, cancellationToken);
            string[] voters = [.. servers.Where(server => server.Votes).Select(server => server.Name)];
            if (voters.Length >= FaultTolerantVoters || names.All(voters.Contains))
            {
                return servers.FirstOrDefault(server => server.IsStandby) is { } standby
                    ? $"Voter: {voters.First(name => name != standby.Name)}. Standby: {standby.Name}."
                    : $"Voters: {string.Join(", ", voters)}.";
            }

            if (Stopwatch.GetElapsedTime(started) > VoteTimeout)
            {
                throw new OperatorException(
                    $"Admitted, but not voting yet: {string.Join(", ", names.Except(voters))}. Check with 'nexaloak status' on a voter "
                    + "that their VPN service is up, and open the Raft port (7400 by default) between all servers.");
            }

            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    // During the wait, the voter may restart or have no majority for a moment.
    private static async Task<IReadOnlyList<ServerEntry>> ListThroughOutageAsync(
        Admitter admitter, TextWriter errors, CancellationToken cancellationToken)
    {
        long started = Stopwatch.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            try
            {
                return await admitter.ListAsync(cancellationToken);
            }
            catch (RpcException failure)
                when (!cancellationToken.IsCancellationRequested && Stopwatch.GetElapsedTime(started) < OutageTimeout)
            {
                if (isFirst)
                {
                    errors.WriteLine($"nexaloak: Waiting for the voter: {RpcErrors.Describe(failure)}");
                }

                await Task.Delay(PollInterval, cancellationToken);
            }
        }
    }

    // The directory's configurations keep the fleet's first zone.
    private static string? MainNameOf(string folder) =>
        FleetProfile.ListNames().Select(FleetProfile.Load).FirstOrDefault(profile => profile?.FleetDirectory == folder)?.CurrentDomain;

    private static string Fingerprint(ServerEntry server) => server.Key.IsEmpty ? "unknown" : Convert.ToHexStringLower(SHA256.HashData(server.Key.Span))[..16];

    private static ClusterCertificateAuthority Load(string folder)
    {
        try
        {
            return ClusterCertificateAuthority.Load(Path.Combine(folder, "ca.crt"), Path.Combine(folder, "ca.key"));
        }
        catch (CertificateException error)
        {
            throw new OperatorException(
                $"{error.Message} Run the command in the directory that has ca.key, or specify it with --authority.",
                error
            );
        }
    }
}
