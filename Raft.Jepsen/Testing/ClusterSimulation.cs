using System.Runtime.ExceptionServices;
using Raft.Core.StateMachine;
using Raft.Testing.Replicas;

namespace Raft.Testing;

/// <summary>
/// Runs a state machine on a cluster of real nodes in virtual time, with partitions, crashes and snapshots. It checks that the replicas
/// agree, that commands are applied deterministically, that snapshots are complete, and that the <see cref="IStateRules"/> hold. The same
/// seed gives the same run. Simulations may run in parallel if their delegates allow it.
/// </summary>
/// <typeparam name="TMachine">An <see cref="IStateMachine"/> or an <see cref="IAsyncStateMachine"/>.</typeparam>
public sealed class ClusterSimulation<TMachine>
    where TMachine : class
{
    private const int MaxNodes = 9;

    private readonly MachineDefinition _machine;
    private readonly Func<Random, byte[]> _command;

    /// <summary>Describes a simulation. <see cref="Run"/> starts it.</summary>
    /// <param name="create">Creates a new instance. The simulation disposes instances that are disposable.</param>
    /// <param name="command">Generates a command from the given random numbers alone.</param>
    /// <param name="query">
    /// Describes all that readers can see of the state. Equal states must give equal text, so sort what has no order. It is called after
    /// every command or batch.
    /// </param>
    /// <exception cref="ArgumentException"><typeparamref name="TMachine"/> is not a state machine.</exception>
    public ClusterSimulation(Func<ReplicaContext, TMachine> create, Func<Random, byte[]> command, Func<TMachine, string?> query)
    {
        ArgumentNullException.ThrowIfNull(create);
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(query);
        if (!typeof(TMachine).IsAssignableTo(typeof(IStateMachine)) && !typeof(TMachine).IsAssignableTo(typeof(IAsyncStateMachine)))
        {
            throw new ArgumentException($"{typeof(TMachine).Name} must implement IStateMachine or IAsyncStateMachine.", nameof(create));
        }

        (_machine, _command) = (MachineDefinition.Of(create, query), command);
    }

    /// <summary>Creates the model that the clients' replies and reads must be linearizable against; <c>null</c> for none.</summary>
    public Func<ReplicaContext, ISequentialModel>? Model { get; init; }

    /// <summary>The number of seeds that <see cref="Run"/> tries, at least 1. The default is 20.</summary>
    public int Seeds { get; init; } = 20;

    /// <summary>The first seed that <see cref="Run"/> tries. The others follow in sequence. The default is 1.</summary>
    public int FirstSeed { get; init; } = 1;

    /// <summary>The number of voters, from 1 to 9. The default is 3.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The virtual time for which each seed injects faults, from a second to an hour. The default is 20 seconds.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Whether snapshots of equal states must consist of the same bytes, in any order. This finds differences that the query does not
    /// show. The default is <c>true</c>.
    /// </summary>
    public bool CompareSnapshots { get; init; } = true;

    /// <summary>
    /// Whether the state machine is wrapped in client sessions, which also drive <see cref="ReplicaContext.LogClock"/>. Turn it off only
    /// for a state machine that cannot run with sessions. The default is <c>true</c>.
    /// </summary>
    public bool UseSessions { get; init; } = true;

    /// <summary>
    /// Whether the commands are also applied in child processes, which have other string hash codes and, on Linux x64, another system
    /// clock. The default is <c>true</c>.
    /// </summary>
    public bool UseChildProcesses { get; init; } = true;

    /// <summary>Runs the seeds, and stops at the first failure.</summary>
    /// <exception cref="SimulationFailedException">A check failed.</exception>
    /// <exception cref="ArgumentOutOfRangeException">A property is out of its bounds.</exception>
    public SimulationReport Run() => RunSeeds(FirstSeed, Seeds, log: null);

    /// <summary>Runs one seed. It has the same commands and faults as in <see cref="Run"/>.</summary>
    /// <param name="seed">The <see cref="SimulationFailedException.Seed"/> of a failure.</param>
    /// <param name="log">Receives a line for every fault, start, restore and committed command.</param>
    /// <inheritdoc cref="Run"/>
    public SimulationReport Replay(int seed, Action<string>? log = null) => RunSeeds(seed, 1, log);

    /// <summary>
    /// Updates a cluster from an older state machine to this one node by node, rolls it back, updates it again and activates the version,
    /// under load and faults. Each node sends the commands of its own version. Both queries must give the same text until the activation.
    /// Replies and the model are not compared, so call <see cref="Run"/> too.
    /// </summary>
    /// <param name="previous">The older state machine. Only the arguments of its constructor are used.</param>
    /// <param name="log">Receives a line for every fault, start, restore and committed command.</param>
    /// <inheritdoc cref="Run"/>
    public SimulationReport RunUpdateFrom<TPrevious>(ClusterSimulation<TPrevious> previous, Action<string>? log = null)
        where TPrevious : class
    {
        ArgumentNullException.ThrowIfNull(previous);
        return RunSeeds(FirstSeed, Seeds, log, (previous._machine, previous._command));
    }

    private SimulationReport RunSeeds(int first, int count, Action<string>? log, (MachineDefinition, Func<Random, byte[]>)? previous = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Seeds, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(Nodes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Nodes, MaxNodes);
        ArgumentOutOfRangeException.ThrowIfLessThan(Duration, TimeSpan.FromSeconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Duration, TimeSpan.FromHours(1));
        bool hasOwnSessions = typeof(TMachine).IsAssignableTo(typeof(ITimedStateMachine));
        MachineDefinition machine = _machine with { CompareSnapshots = CompareSnapshots, UseSessions = UseSessions && !hasOwnSessions };
        var plan = new SimulationPlan(machine, _command, Model, Nodes, (long)Duration.TotalMicroseconds, UseChildProcesses, log);

        // A test framework's synchronization context or task scheduler would move continuations out of virtual time.
        SimulationReport? report = null;
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                report = previous is var (old, command)
                    ? UpdateCampaign.Run(plan, old, command, first, count)
                    : Campaign.Run(plan, first, count);
            }
            catch (Exception error)
            {
                failure = ExceptionDispatchInfo.Capture(error);
            }
        })
        {
            IsBackground = true,
            Name = "Raft simulation",
        };
        thread.Start();
        thread.Join();
        failure?.Throw();
        return plan.Outcomes.AddTo(report!, first);
    }
}
