using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Node;
using Raft.Core.Node.Leading;

namespace NexaLoak.Tests.Node;

[Parallelizable(ParallelScope.All)]
internal sealed class LeaderWorkTests
{
    [Test]
    public async Task A_wait_for_leadership_ends_with_the_election_and_its_token_with_the_loss()
    {
        await using var cluster = new NodeCluster(3, configure: NodeCluster.Steady);
        RaftNode leader = await cluster.LeaderAsync();
        RaftNode other = cluster.Nodes.First(node => node != leader);
        Leadership first = await leader.WaitForLeadershipAsync().WaitAsync(Eventually.Limit);
        Task<Leadership> second = other.WaitForLeadershipAsync();
        Assert.That((first.Lost.IsCancellationRequested, second.IsCompleted), Is.EqualTo((false, false)));

        await leader.TransferLeadershipAsync(other.Id).AsTask().WaitAsync(Eventually.Limit);
        Leadership won = await second.WaitAsync(Eventually.Limit);
        Assert.That(won.Term, Is.GreaterThan(first.Term));
        await Eventually.Holds(() => first.Lost.IsCancellationRequested, "the first leadership is lost");
    }

    [Test]
    public async Task A_wait_ends_with_the_node()
    {
        await using var cluster = new NodeCluster(3);
        RaftNode leader = await cluster.LeaderAsync();
        RaftNode other = cluster.Nodes.First(node => node != leader);
        Task<Leadership> wait = other.WaitForLeadershipAsync();
        await cluster.StopAsync(other.Id);
        Assert.That(async () => await wait.WaitAsync(Eventually.Limit), Throws.TypeOf<RaftStoppedException>());
    }

    [Test]
    public async Task Work_follows_the_leadership_and_begins_anew_after_an_interruption()
    {
        await using var cluster = new NodeCluster(3, configure: NodeCluster.Steady);
        RaftNode leader = await cluster.LeaderAsync();
        RaftNode other = cluster.Nodes.First(node => node != leader);
        using var stop = new CancellationTokenSource();
        CountingWork[] works = [new(leader), new(other)];
        Task[] running = [.. works.Select(work => work.RunAsync(stop.Token))];
        await Eventually.Holds(() => works[0].Begun == 2 && works[0].Working, "the leader's work begins again after its interruption");
        Assert.That(works[1].Begun, Is.Zero);

        await leader.TransferLeadershipAsync(other.Id).AsTask().WaitAsync(Eventually.Limit);
        await Eventually.Holds(() => works[1].Working && !works[0].Working, "the work moves with the leadership");
        await Eventually.Holds(() => works[0].Lost == 1, "the work is told of the loss");

        await stop.CancelAsync();
        Assert.That(async () => await Task.WhenAll(running).WaitAsync(Eventually.Limit), Throws.InstanceOf<OperationCanceledException>());
    }

    /// <summary>Is interrupted the first time it begins.</summary>
    private sealed class CountingWork(IRaft raft) : LeaderWork(raft)
    {
        private int _begun;
        private int _lost;

        public int Begun => Volatile.Read(ref _begun);

        public int Lost => Volatile.Read(ref _lost);

        public bool Working { get; private set; }

        protected override TimeSpan Rest => TimeSpan.FromMilliseconds(1);

        protected override async Task LeadAsync(ulong term, CancellationToken lost)
        {
            Assert.That(Raft.Status.Role, Is.EqualTo(Role.Leader));
            if (Interlocked.Increment(ref _begun) == 1)
            {
                throw new ProposalDroppedException(ProposalStatus.Overloaded);
            }

            Working = true;
            try
            {
                await Task.Delay(Timeout.Infinite, lost);
            }
            finally
            {
                Working = false;
            }
        }

        protected override void OnLost(ulong term) => Interlocked.Increment(ref _lost);
    }
}
