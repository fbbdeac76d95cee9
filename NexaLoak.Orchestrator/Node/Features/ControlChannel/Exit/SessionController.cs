using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>
/// Keeps a session with every voter, so that whoever comes to lead hears this server already. Ends the process's work in its present form when the fleet wants that: when it
/// is to vote, and when it does not belong to the fleet any more.
/// </summary>
internal sealed partial class SessionController(
    ExitSite site, RemoteCluster cluster, VoterList voters, SavedNames names, Standing standing, RecentLog log,
    MeetingPlace meeting, IHostApplicationLifetime lifetime, TimeProvider time, ILogger<SessionController> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(15);

    // So long after the last word of any voter the next ones may be others.
    private static readonly TimeSpan Loneliness = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<KnownVoter, (Task Task, CancellationTokenSource End)> _links = new();
    private readonly ConcurrentDictionary<KnownVoter, bool> _refusals = new();
    private readonly ConcurrentDictionary<KnownVoter, VoterSession> _sessions = new();
    private readonly RosterVote _vote = new(time);
    private readonly X509Certificate2 _own = LinkKey.Read(site.KeyFile);
    private long? _heard;
    private bool _hasDnsAnswered;

    /// <summary>Whether the fleet said that this server does not belong to it any more.</summary>
    public bool IsRemoved { get; private set; }

    /// <inheritdoc/>
    public override Placement Placement => Placement.ExitNodes;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    public override void Dispose()
    {
        _own.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override void BeginRun() => _heard ??= Time.GetTimestamp();

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // First, so that no failure below keeps a removed server running.
        if (voters.Current.Count(_refusals.ContainsKey) > voters.Current.Length / 2)
        {
            IsRemoved = true;
            LogRemoved(site.Node);
            StopNode();
            return;
        }

        Roster? roster = UpdateVoters();
        await FollowAsync();
        KeepRevocations(roster);
        if (roster?.Certificate is { Length: > 0 } certificate)
        {
            standing.Rise(certificate);
            LogVotes(site.Node);
            StopNode();
        }
        else if (cluster.Status.IsReady || _vote.HasMajority)
        {
            (_heard, _hasDnsAnswered) = (Time.GetTimestamp(), false);
        }
        else if (_heard is { } heard && Time.GetElapsedTime(heard) > Loneliness)
        {
            await MeetAsync(cancellationToken);
            _heard = Time.GetTimestamp();
            await FollowAsync();
        }

        voters.Save();
        names.Save();
    }

    /// <inheritdoc/>
    protected override async Task ShutDownAsync()
    {
        await Task.WhenAll(_links.Keys.Select(EndAsync));
        voters.Save();
    }

    // The operator's word counts from any voter, and takes the expelled ones out of the vote.
    private Roster? UpdateVoters()
    {
        Roster[] heard = Heard();
        voters.Set(Expulsions.Remaining(voters.Current, heard, site.AuthorityFile));
        Roster? roster = _vote.Decide(voters.Current, Heard());
        IEnumerable<KnownVoter> listed = roster?.Voters
            .Select(voter => new KnownVoter(voter.Name, voter.RaftId, IPEndPoint.Parse(voter.FleetAddress))) ?? [];
        voters.Set(Expulsions.Remaining(listed, heard, site.AuthorityFile));
        return roster;

        Roster[] Heard() => [.. voters.Current.Select(voter => _sessions.GetValueOrDefault(voter)?.Roster).OfType<Roster>()];
    }

    private void StopNode()
    {
        Complete();
        lifetime.StopApplication();
    }

    // All voters may have been lost, and the fleet restored elsewhere.
    private async Task MeetAsync(CancellationToken stopping)
    {
        IReadOnlyList<KnownVoter> named = await meeting.FindAsync(stopping);

        // Any voter can write that record. The first answer shows only that the network is back, so the known voters get more time.
        if (_hasDnsAnswered && named.Count > 0 && !named.SequenceEqual(voters.Current))
        {
            LogMet(string.Join(", ", named.Select(voter => voter.Name)));
            voters.Set(named);
        }

        _hasDnsAnswered = named.Count > 0;
    }

    // Sessions outlive a failed run: the fleet would otherwise take this server for silent.
    private async Task FollowAsync()
    {
        await Task.WhenAll(_links.Where(link => link.Value.Task.IsCompleted || !voters.Current.Contains(link.Key))
            .Select(link => EndAsync(link.Key)));
        foreach (KnownVoter voter in voters.Current.Where(voter => !_links.ContainsKey(voter)))
        {
            var end = CancellationTokenSource.CreateLinkedTokenSource(Stopping);
            _links[voter] = (WatchAsync(CallAsync(voter, end.Token), end.Token), end);
        }
    }

    private async Task EndAsync(KnownVoter voter)
    {
        if (_links.TryRemove(voter, out (Task Task, CancellationTokenSource End) link))
        {
            await link.End.CancelAsync();
            await link.Task;
            link.End.Dispose();
            _refusals.TryRemove(voter, out _);
            _sessions.TryRemove(voter, out _);
        }
    }

    private async Task CallAsync(KnownVoter voter, CancellationToken stopping)
    {
        string told = "";
        TimeSpan pause = Interval;
        while (true)
        {
            long begun = Time.GetTimestamp();
            string trouble;
            try
            {
                // The authority's file and the revocations of now count for each connection.
                var authority = LinkAuthority.Read(site.AuthorityFile);
                using GrpcChannel channel = LinkChannel.Open(voter.Place, authority.Names[0], _own, shown => authority.IsMember(shown, site.ReadRevocations()));
                VoterSession session = _sessions[voter] = new VoterSession(cluster, log, Time);
                await session.RunAsync(channel, stopping);
                trouble = "it ended the session.";
            }
            catch (Exception error) when (error is RpcException or OperatorException)
            {
                trouble = error is RpcException failure ? RpcErrors.Describe(failure) : error.Message;
                if (error is RpcException { StatusCode: StatusCode.PermissionDenied })
                {
                    _refusals[voter] = true;
                }
            }

            stopping.ThrowIfCancellationRequested();
            if (Time.GetElapsedTime(begun) > LongestPause)
            {
                (pause, told) = (Interval, "");
            }

            if (trouble != told)
            {
                LogLost(voter.Name, voter.Place, trouble);
                told = trouble;
            }

            await Task.Delay(pause, Time, stopping);
            pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
        }
    }

    // On the disk, because a voter that was locked out shall not be believed after the next start either.
    private void KeepRevocations(Roster? roster)
    {
        string published = string.Join('\n', roster?.Revocations ?? []);
        if (published.Length > 0 && published != site.ReadRevocations())
        {
            PrivateFile.Replace(site.RevocationFile, published);
        }
    }

    [LoggerMessage(LogLevel.Warning, "No session with {Voter} at {Address}: {Reason}")]
    private partial void LogLost(string voter, IPEndPoint address, string reason);

    [LoggerMessage(LogLevel.Information, "No known voter responds. Trying the voters listed in DNS: {Voters}.")]
    private partial void LogMet(string voters);

    [LoggerMessage(LogLevel.Information, "{Node} is being promoted to voter.")]
    private partial void LogVotes(string node);

    [LoggerMessage(LogLevel.Warning, "{Node} was removed from the fleet and is shutting down.")]
    private partial void LogRemoved(string node);
}
