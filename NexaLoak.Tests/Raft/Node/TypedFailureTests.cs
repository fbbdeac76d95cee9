using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Tests.Hosting;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Core.Node.Checksums;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using Raft.Testing;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Node;

internal sealed class TypedFailureTests
{
    private static readonly JsonCommands<int, int> Commands = new();

    private static Exception[] CommandErrors =>
        [new EndOfStreamException(), new TimeoutException(), new OperationCanceledException(), new UnauthorizedAccessException()];

    private static Exception[] FatalErrors =>
        [
            new IOException(),
            new InsufficientMemoryException(),
            new RegexMatchTimeoutException(),
            new ObjectDisposedException("service"),
            new OperationCanceledException(new CancellationToken(canceled: true)),
            new TimeoutException("wrapped", new IOException()),
        ];

    [TestCaseSource(nameof(CommandErrors))]
    public void A_deterministic_exception_fails_only_the_command(Exception error) =>
        Assert.That(
            () => Commands.Decode(new Throwing(error).Apply(EntryOf(0))),
            Throws.TypeOf<CommandFailedException>().With.Message.StartsWith(error.GetType().Name)
        );

    [TestCaseSource(nameof(FatalErrors))]
    public void An_error_of_the_process_is_not_turned_into_a_reply(Exception error) =>
        Assert.That(() => new Throwing(error).Apply(EntryOf(0)), Throws.Exception.SameAs(error));

    [Test]
    [NonParallelizable]
    public async Task A_failure_in_a_mutable_state_is_logged_counted_and_reported_as_a_possible_change()
    {
        await using var applications = new Applications(1, static raft => raft.UseSessions<InPlace>());
        IHost host = applications.AddWorker();
        await applications.StartAsync();
        Assert.That(applications.Log.Warnings, Has.One.Contains("State uses List. Replace it with ImmutableList."));

        await Assert.ThatAsync(
            () => Commands.ProposeAsync(host.Services.GetRequiredService<RaftClient>(), 0),
            Throws
                .TypeOf<CommandFailedException>()
                .With.Property("MayHaveChangedState")
                .True.And.Message.Match("^DivideByZeroException: .*may have changed")
        );

        Assert.That(applications.Log.Failures, Has.One.Contains("Apply threw DivideByZeroException"));
        long failures = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name == RaftDiagnostics.ApplyFailures)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => failures += tags is [_, { Value: "applications" }] ? value : 0);
        listener.Start();
        listener.RecordObservableInstruments();
        Assert.That(failures, Is.EqualTo(1));
    }

    [Test]
    public void A_failure_in_an_immutable_state_has_no_effect_and_a_reply_of_the_same_size()
    {
        ReadOnlyMemory<byte> reply = new Divisors().Apply(EntryOf(0));
        Assert.That(() => Commands.Decode(reply), Throws.TypeOf<CommandFailedException>().With.Property("MayHaveChangedState").False);
        Assert.That(new InPlace().Apply(EntryOf(0)).Length, Is.EqualTo(reply.Length));
    }

    [Test]
    public async Task A_capture_of_a_mutable_state_excludes_later_commands()
    {
        var machine = new InPlace();
        machine.Apply(EntryOf(1));
        ulong expected = await machine.ComputeChecksumAsync(CancellationToken.None);
        var scheduler = new ManualScheduler();
        var probe = new StateProbe(machine, version: 1, scheduler, NullLogger.Instance);
        Task<StateChecksum?> checksum = probe.ComputeAsync(index: 1, inBackground: true, CancellationToken.None);
        using IStateMachineSnapshot snapshot = machine.Capture();
        machine.Apply(EntryOf(2));

        using var content = new MemoryStream();
        snapshot.WriteTo(content, CancellationToken.None);
        Assert.That(content.ToArray(), Is.EqualTo("[1]"u8.ToArray()));
        scheduler.Advance(TimeSpan.Zero);
        Assert.That((await checksum)?.Value, Is.EqualTo(expected));
    }

    [Test]
    public async Task An_omitted_value_that_cannot_be_checked_is_logged_once()
    {
        using var log = new LogSink();
        var probe = new StateProbe(new Unwritable(), version: 1, new ManualScheduler(), log.CreateLogger("node"));

        Assert.That(await probe.ComputeAsync(index: 1, inBackground: false, CancellationToken.None), Is.Not.Null);
        Assert.That(await probe.ComputeAsync(index: 2, inBackground: false, CancellationToken.None), Is.Not.Null);
        Assert.That(log.Warnings.Single(), Does.Contain("covers no omitted value"));
    }

    [Test]
    public void A_node_retains_its_log_for_a_state_that_cannot_be_restored()
    {
        using var cluster = new DurableCluster(1);
        (DurableHost host, Unrestorable? machine) = (cluster.Hosts[0], null);
        host.Substitute = _ => machine = new Unrestorable();
        cluster.Start();
        for (int i = 0; i < 40; i++)
        {
            cluster.Await(cluster.Leader.Node.ProposeAsync(Commands.Encode(i)).AsTask());
        }

        cluster.Until(() => host.Node.Status.SnapshotFailures > 0, "a snapshot fails");
        Assert.That(RaftHealth.Evaluate(host.Node.Status).State, Is.EqualTo(RaftHealthState.Degraded));
        host.Crash();
        host.Start();
        Assert.That(cluster.Await(machine!.ReadAsync(cluster.Leader.Node)), Has.Count.EqualTo(40));
    }

    [Test]
    public void A_simulation_reports_exceptions_and_mutable_members()
    {
        SimulationReport report = Simulate<InPlace>(below: 3).Run();
        Assert.That(report.FailedCommands, Is.InRange(1, report.Commands - 1));
        Assert.That(report.Exceptions.Single(), Is.TypeOf<DivideByZeroException>());
        Assert.That($"{report}", Does.Contain("InPlace.Apply").And.Contain("State uses List"));
    }

    [Test]
    public void A_simulation_fails_if_every_command_does([Values] bool isUpdate)
    {
        ClusterSimulation<Divisors> simulation = Simulate<Divisors>(below: 1);
        Assert.That(
            () => isUpdate ? simulation.RunUpdateFrom(simulation) : simulation.Run(),
            Throws
                .TypeOf<SimulationFailedException>()
                .With.Message.Contains("No command succeeded")
                .And.InnerException.TypeOf<DivideByZeroException>()
        );
    }

    private static Entry EntryOf(int command) => new(1, 1, EntryType.Command, Commands.Encode(command));

    private static ClusterSimulation<T> Simulate<T>(int below)
        where T : class, new() =>
        new(static _ => new(), random => Commands.Encode(random.Next(below)), static _ => "")
        {
            Seeds = 1,
            Duration = TimeSpan.FromSeconds(3),
            UseChildProcesses = false,
        };

    private sealed class Throwing(Exception error) : JsonStateMachine<string, int, int>("")
    {
        protected override (string, int) Apply(string state, int command) => throw error;
    }

    private sealed class Divisors() : JsonStateMachine<ImmutableList<int>, int, int>([])
    {
        protected override (ImmutableList<int>, int) Apply(ImmutableList<int> state, int command) => (state.Add(command), 60 / command);

        protected override bool AllowsException(Exception error) => error is DivideByZeroException;
    }

    private sealed class InPlace() : JsonStateMachine<List<int>, int, int>([])
    {
        protected override (List<int>, int) Apply(List<int> state, int command)
        {
            state.Add(command);
            return (state, 60 / command);
        }

        protected override bool AllowsException(Exception error) => error is DivideByZeroException;
    }

    private sealed record Sparse([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Value = default);

    private sealed class Unwritable() : JsonStateMachine<Sparse, int, int>(new())
    {
        protected override (Sparse, int) Apply(Sparse state, int command) => (state, 0);
    }

    private sealed class Unrestorable() : JsonStateMachine<FrozenSet<int>, int, int>(FrozenSet<int>.Empty)
    {
        protected override (FrozenSet<int>, int) Apply(FrozenSet<int> state, int command) => (state.Append(command).ToFrozenSet(), 0);
    }
}
