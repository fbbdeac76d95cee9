using Google.Protobuf;
using Grpc.Core;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Serves the sessions of servers that don't vote: tells each what concerns it, and passes on what it reports about itself and what it watches.</summary>
internal sealed class SessionHost(
    FleetState state, FleetProposer proposer, Contacts contacts, MajorityWatch majority, LogWishes logs, IRevisionSecrets secrets,
    IRaft raft, TimeProvider time)
{
    // Whatever happens in between is told together.
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(250);

    // A server that hears nothing for longer takes its voter for lost.
    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(2);

    /// <summary>Serves one session until the caller ends it.</summary>
    /// <exception cref="RpcException">The caller does not belong to the fleet, or this node can't speak for it now.</exception>
    public async Task ServeAsync(ByteString key, IAsyncStreamReader<SessionReport> reports, IServerStreamWriter<SessionNews> news, CancellationToken end)
    {
        string server = await FindAsync(key, end);
        using var round = CancellationTokenSource.CreateLinkedTokenSource(end);
        var feed = new ExtractFeed(server, raft, secrets);
        var wish = new Wish();
        Task reading = ReadAsync(server, key, reports, wish, round.Token);
        try
        {
            Task writing = WriteAsync(server, key, feed, wish, news, round.Token);
            await await Task.WhenAny(reading, writing);
        }
        finally
        {
            await round.CancelAsync();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<string> FindAsync(ByteString key, CancellationToken end)
    {
        if (!await majority.IsCurrentAsync(end))
        {
            throw CutOff();
        }

        // It may have joined since, at another voter.
        if (Find(key) is null && !await majority.ConfirmAsync(end))
        {
            throw CutOff();
        }

        return Find(key) switch
        {
            null when DeletionRules.MayBeYoungerThanState(state.View.Fleet, key, raft.Status.Term) => throw new RpcException(new Status(
                StatusCode.Unavailable, "The fleet has no record of this server, which keeps serving. See 'nexaloak status' on a voter.")),
            null => throw Stranger(),
            { } node when state.View.Fleet.Membership.Votes(node) =>
                throw new RpcException(new Status(
                    StatusCode.FailedPrecondition, $"{node.Name} is a voter, and receives the fleet's state through Raft.")),
            { } node when state.View.Fleet.Membership.Unconfirmed.Contains(node.Name) =>
                throw new RpcException(new Status(
                    StatusCode.Unavailable,
                    "The fleet was restored from a backup. Confirm that this server is still yours: run "
                        + "'nexaloak servers confirm' on a voter.")),
            { } node => node.Name,
        };
    }

    private async Task ReadAsync(string server, ByteString key, IAsyncStreamReader<SessionReport> reports, Wish wish, CancellationToken end)
    {
        while (await reports.MoveNext(end))
        {
            if (Find(key) is not { } node || node.Name != server)
            {
                throw Stranger();
            }

            SessionReport report = reports.Current;
            if (!report.IsUndecided)
            {
                contacts.Hear(node.RaftId);
            }

            wish.TakesUserParts |= report.TakesUserParts;
            wish.IsExtract |= report.WantsExtract;
            if (report.Log is { } log)
            {
                logs.Deliver(server, log.Lines);
            }

            if (report.Report is { } command && CommandTable.Forward(state.View.Fleet, server, command) is { } forwarded)
            {
                proposer.TryForward(forwarded);
            }
        }
    }

    private async Task WriteAsync(string server, ByteString key, ExtractFeed feed, Wish wish, IServerStreamWriter<SessionNews> news, CancellationToken end)
    {
        long beat = 0;
        Roster? sent = null;
        while (true)
        {
            if (!await majority.IsCurrentAsync(end))
            {
                throw CutOff();
            }

            FleetView view = state.View;
            if (view.Fleet.Nodes.GetValueOrDefault(server)?.Profile.Key != key)
            {
                throw Stranger();
            }

            IEnumerable<SessionNews> messages = wish.IsExtract ? feed.Next(view, wish.TakesUserParts) : [];
            bool wantsLog = logs.IsWanted(server);
            Roster roster = feed.RosterIn(view.Fleet);
            bool isDue = wantsLog || !roster.Equals(sent) || time.GetElapsedTime(beat) >= Beat;
            foreach (SessionNews next in isDue ? messages.DefaultIfEmpty(new SessionNews()) : messages)
            {
                beat = time.GetTimestamp();
                (next.WantsLog, wantsLog) = (wantsLog, false);
                (next.Roster, sent) = (roster.Equals(sent) ? null : roster, roster);
                await news.WriteAsync(next, end);
            }

            await Task.Delay(Rest, time, end);
            await WaitForChangeAsync(view.AppliedIndex, end);
        }
    }

    private async Task WaitForChangeAsync(ulong index, CancellationToken end)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(end);
        patience.CancelAfter(Beat - Rest);
        await ((Task)state.WaitForChangeAsync(index, patience.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        end.ThrowIfCancellationRequested();
    }

    private FleetNode? Find(ByteString key) => state.View.Fleet.Nodes.Values.FirstOrDefault(node => !node.Profile.Key.IsEmpty && node.Profile.Key == key);

    private static RpcException Stranger() =>
        new(new Status(StatusCode.PermissionDenied, "This server is not a member of the fleet. Join it with a new token."));

    private static RpcException CutOff() =>
        new(new Status(StatusCode.Unavailable, "This voter cannot reach a majority of the voters, so its state may be out of date."));

    /// <summary>What the caller asks for, by its reports.</summary>
    private sealed class Wish
    {
        public volatile bool IsExtract;
        public volatile bool TakesUserParts;
    }
}
