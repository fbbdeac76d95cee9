using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Core.Node.Rules;
using Raft.Core.StateMachine;
using Raft.Jepsen.Running.Programs;
using static NexaLoak.Tests.Testing.RuledMachines;

namespace NexaLoak.Tests.Node;

/// <summary>What a node reports to <c>raft-jepsen run</c>.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class RuleCheckTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    private ViolationInbox Inbox => new(_folder.Path);

    private ViolationReport[] Reports => [.. Directory.GetFiles(_folder.Path, "*.json").Select(ViolationReport.Read)];

    public void Dispose() => _folder.Dispose();

    [Test]
    public void A_node_in_production_calls_no_rule()
    {
        var machine = new Typed();
        using var cluster = new DurableCluster(1);
        cluster.Hosts[0].Substitute = _ => machine;
        Propose(cluster.Start(), 13);
        Assert.That((machine.State.Number, machine.Checks), Is.EqualTo((13, 0)));
    }

    [Test]
    public void A_rule_that_the_next_command_restores_is_reported_with_the_first_command([Values] Kind kind)
    {
        using DurableCluster cluster = Start(3, () => Create(kind));
        Propose(cluster, 1, 2);
        Assert.That((Inbox.HasRules, Inbox.IsEmpty), Is.EqualTo((true, true)));

        ulong index = Propose(cluster, 3, 13, 4, 13, 5)[1].Index;
        cluster.Pass(seconds: 1);
        Assert.That(Inbox.FindFirst()?.Report.Text, Does.StartWith($"{Broken}\n    after command 13 at log index {index}\n    on node "));
        Assert.That(Reports.Select(static report => report.Node), Is.Unique);
    }

    [Test]
    public void A_report_exists_before_the_answer_and_omits_the_sessions_header([Values] Kind kind)
    {
        using DurableCluster cluster = Start(1, () => Create(kind), usesSessions: true);
        Task<string> seenAtAnswer = ProposeAsync();
        Assert.That(cluster.Await(seenAtAnswer), Does.StartWith($"{Broken}\n    after command 13 at log index"));

        async Task<string> ProposeAsync()
        {
            await cluster.Leader.Client.ProposeAsync(Encode(13));
            return Reports.Single().Text;
        }
    }

    [Test]
    public void A_rule_that_throws_is_reported_and_changes_no_reply([Values(Kind.Typed, Kind.HandWritten)] Kind kind)
    {
        using DurableCluster cluster = Start(1, () => Create(kind));
        Assert.That(Propose(cluster, 99, 1).Select(static result => result.Reply.ToArray()), Is.EqualTo([Encode(99), Encode(1)]));
        Assert.That(Reports.Single().Text, Does.StartWith("The check of the rules threw ArithmeticException: The rule has a bug."));
    }

    [Test]
    public void Only_an_exception_that_is_not_allowed_is_reported()
    {
        using DurableCluster cluster = Start(1, static () => new Typed());
        ulong index = Propose(cluster, -2, 1, -1)[2].Index;
        Assert.That(
            Reports.Single().Text,
            Does.StartWith($"Apply threw InvalidOperationException: Not allowed.\n    after command -1 at log index {index}")
                .And.Contain("Typed.Apply")
                .And.Contain("AllowsException(Exception error) => error is InvalidOperationException;")
        );
    }

    [Test]
    public void An_exception_is_reported_without_any_rule()
    {
        using DurableCluster cluster = Start(1, static () => new WithoutRules());
        Propose(cluster, 0);
        Assert.That(Reports.Single().Text, Does.StartWith("Apply threw DivideByZeroException"));
        Assert.That(Inbox.HasRules, Is.False);
    }

    [Test]
    public void A_restored_state_is_checked([Values] bool isAsynchronous)
    {
        using DurableCluster cluster = Start(1, () =>
            isAsynchronous ? new Asynchronous { BreaksOnRestore = true } : new HandWritten { BreaksOnRestore = true }
        );
        Propose(cluster, new int[20]);
        cluster.Until(() => cluster.Leader.Node.Status.SnapshotIndex > 0, "there is a snapshot");
        cluster.Hosts[0].Crash();
        cluster.Hosts[0].Start();
        cluster.Until(() => !Inbox.IsEmpty, "the node reports");
        Assert.That(Reports.Single().Text, Does.Contain("in the state that was restored or reopened at log index"));
    }

    [Test]
    public void A_state_on_disk_is_checked_when_it_is_reopened()
    {
        bool isDamaged = false;
        using var cluster = new DurableCluster(1);
        DurableHost host = cluster.Hosts[0];
        host.Configure(options => options with { ViolationDirectory = _folder.Path });
        host.Substitute = each => new RuledDisk(each.Machine, () => isDamaged);
        cluster.Start().Propose(3);
        ulong index = host.Node.Status.AppliedIndex;
        host.Crash();
        isDamaged = true;
        host.Start();
        cluster.Until(() => !Inbox.IsEmpty, "the node reports");
        Assert.That(Reports.Single().Text, Does.Contain($"restored or reopened at log index {index}\n"));
    }

    [Test]
    public void A_node_with_an_even_id_finds_what_only_a_batch_breaks()
    {
        using DurableCluster cluster = Start(3, static () => new Asynchronous { BreaksInBatches = true });
        Propose(cluster, 1, 2, 3, 4, 5, 6);
        cluster.Pass(seconds: 1);
        Assert.That(Reports.Single().Text, Does.Contain("after a batch of").And.Contain("on node 2"));
    }

    /// <summary>Proposes all commands at once.</summary>
    private static ProposalResult[] Propose(DurableCluster cluster, params int[] commands)
    {
        RaftNode leader = cluster.Leader.Node;
        Task<ProposalResult>[] proposals = [.. commands.Select(command => leader.ProposeAsync(Encode(command)).AsTask())];
        return [.. proposals.Select(cluster.Await)];
    }

    private DurableCluster Start(int size, Func<object> create, bool usesSessions = false)
    {
        var cluster = new DurableCluster(size);
        foreach (DurableHost host in cluster.Hosts)
        {
            host.Configure(options => options with { ViolationDirectory = _folder.Path });
            (host.Substitute, host.UsesSessions) = (_ => create(), usesSessions);
        }

        return cluster.Start();
    }

    private sealed class WithoutRules() : JsonStateMachine<string, int, int>("")
    {
        protected override (string, int) Apply(string state, int command) => (state, 1 / command);
    }

    private sealed class RuledDisk(IDurableStateMachine inner, Func<bool> isBroken) : IDurableStateMachine, IStateRules
    {
        public ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken) => inner.OpenAsync(cancellationToken);

        public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken) => inner.ApplyAsync(batch, cancellationToken);

        public ValueTask FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

        public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken) => inner.CaptureAsync(cancellationToken);

        public ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken) =>
            inner.RestoreAsync(content, position, cancellationToken);

        public ValueTask<string?> FindBrokenRuleAsync(CancellationToken cancellationToken) => new(isBroken() ? "Damaged." : null);
    }
}
