using NUnit.Framework;
using Raft.Core.StateMachine;
using Raft.Testing;
using static NexaLoak.Tests.Testing.RuledMachines;

namespace NexaLoak.Tests.Testing;

internal sealed class SimulatedRuleTests
{
    [Test]
    public void The_first_command_that_breaks_a_rule_is_named_with_the_timeline([Values] Kind kind, [Values] bool usesSessions)
    {
        List<string> log = [];
        SimulationFailedException failure = FailureOf(() => Run(kind, 10, 14, usesSessions, log.Add));

        string first = log.First(static line => line.Contains("command \"13\"", StringComparison.Ordinal));
        string index = first.Split("log index ")[1].Split(' ')[0];
        Assert.That(failure.Message, Does.StartWith($"BrokenRule: {Broken}\n  after command 13 at log index {index}\n").And.Contain(first));
    }

    [Test]
    public void A_correct_state_machine_passes([Values] Kind kind) => Assert.That(Run(kind, 0, 12).Commands, Is.Positive);

    [Test]
    public void A_rule_that_throws_is_broken([Values] Kind kind)
    {
        SimulationFailedException failure = FailureOf(() => Run(kind, 98, 99));
        Assert.That(
            failure.Message,
            Does.StartWith("BrokenRule: The check of the rules threw ArithmeticException").And.Contain("command 99")
        );
        Assert.That(failure.InnerException, Is.TypeOf<ArithmeticException>());
    }

    [Test]
    public void An_exception_in_Apply_fails_and_shows_how_to_allow_it([Values] bool isUpdate)
    {
        ClusterSimulation<IStateMachine> simulation = Simulate<IStateMachine>(static () => new Typed(), -1, 5);
        SimulationFailedException failure = FailureOf(() => _ = isUpdate ? simulation.RunUpdateFrom(simulation) : simulation.Run());
        Assert.That(
            failure.Message,
            Does.StartWith("UnhandledException: Apply threw InvalidOperationException: Not allowed.\n  after command -1 at log index ")
                .And.Contain("protected override bool AllowsException(Exception error) => error is InvalidOperationException;")
        );
    }

    [Test]
    public void The_initial_state_is_checked() =>
        Assert.That(FailureOf(() => Simulate(static () => new Typed(13), 0, 5).Run()).Message, Does.Contain("before the first command"));

    [Test]
    public void A_restored_state_is_checked_also_where_the_query_does_not_show_it() =>
        Assert.That(
            FailureOf(() => Simulate(static () => new HandWritten { BreaksOnRestore = true }, 0, 5, seconds: 20).Run()).Message,
            Does.StartWith($"BrokenRule: {Broken}").And.Contain("restored a snapshot at log index")
        );

    [Test]
    public void A_rule_that_only_batches_break_is_found() =>
        Assert.That(
            FailureOf(() => Simulate(static () => new Asynchronous { BreaksInBatches = true }, 0, 5, seconds: 20).Run()).Message,
            Does.StartWith($"BrokenRule: {Broken}").And.Contain("on node ")
        );

    private static SimulationFailedException FailureOf(Action run) => Assert.Throws<SimulationFailedException>(() => run())!;

    private static SimulationReport Run(Kind kind, int low, int high, bool usesSessions = true, Action<string>? log = null) =>
        kind == Kind.Asynchronous
            ? Simulate(static () => new Asynchronous(), low, high, usesSessions).Replay(1, log)
            : Simulate(() => (IStateMachine)Create(kind), low, high, usesSessions).Replay(1, log);

    private static ClusterSimulation<T> Simulate<T>(Func<T> create, int low, int high, bool usesSessions = true, int seconds = 3)
        where T : class =>
        new(_ => create(), random => Encode(random.Next(low, high + 1)), static _ => "")
        {
            Seeds = 1,
            Duration = TimeSpan.FromSeconds(seconds),
            UseSessions = usesSessions,
            UseChildProcesses = false,
        };
}
