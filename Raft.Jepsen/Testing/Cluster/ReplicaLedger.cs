using Raft.Core.Log;
using Raft.Core.Node.Rules;
using Raft.Jepsen.Simulation.Nodes;
using Raft.Testing.Checks;
using Raft.Testing.Replicas;

namespace Raft.Testing.Cluster;

/// <summary>
/// The committed commands of one seed, and a reference instance's result for each. The reference applies one command at a time and is never
/// restored. Every replica must agree with it.
/// </summary>
internal sealed class ReplicaLedger : IDisposable
{
    private readonly NodeWorld _world;
    private readonly Subject _subject;
    private readonly CommandOutcomes _outcomes;
    private readonly Timeline _timeline;
    private readonly List<LoggedCommand> _commands = [];
    private readonly List<ulong> _indexes = [];
    private readonly List<Observation> _expected = [];
    private readonly List<int> _restores = [];
    private Rerun? _reference;

    public ReplicaLedger(NodeWorld world, SimulationPlan plan, Timeline timeline, Workspace workspace) =>
        (_world, _outcomes, _timeline, _subject) = (world, plan.Outcomes, timeline, new Subject(plan.Machine, _commands, workspace));

    public MachineDefinition Machine => _subject.Machine;

    /// <summary>
    /// The reference instance of the user's state machine, to determine its kind; <c>null</c> if it could not be created.
    /// </summary>
    public object? Instance => _reference?.Replica.Machine;

    public IReadOnlyList<LoggedCommand> Commands => _commands;

    /// <summary>The positions of the snapshots that replicas restored.</summary>
    public IReadOnlyList<int> Restores => _restores;

    /// <summary>The first failure. It is not thrown, because a node would catch it.</summary>
    public Defect? Defect { get; private set; }

    public void Fail(Defect defect) => Defect ??= defect;

    public void Start()
    {
        _reference = new Rerun(_subject);
        _outcomes.Observe(_reference.Replica.Machine);
        RequireRules(_reference.Replica, position: 0);
        _expected.Add(_reference.Replica.Observe());
    }

    /// <summary>The number of commands up to and including a log index.</summary>
    public int PositionOf(ulong index) => _indexes.BinarySearch(index) is var found && found >= 0 ? found + 1 : ~found;

    /// <summary>What the reference showed after this many commands.</summary>
    public Observation Expected(int position) => _expected[position];

    /// <summary>Records the command that a replica is about to apply, after this many others.</summary>
    public LoggedCommand Record(int position, in Entry entry, int activeVersion)
    {
        if (position == _commands.Count)
        {
            byte[] payload = entry.Payload.ToArray();
            _commands.Add(new LoggedCommand(entry.Term, entry.Index, payload, Machine.NameOf(payload)));
            _indexes.Add(entry.Index);
            _world.Log($"{_commands[^1]} is committed");
            _reference!.Replica.UseVersion(activeVersion);
            byte[] reply = _reference.ApplyBatch(1)[0];
            RequireRules(_reference.Replica, _commands.Count, failure: _outcomes.TakeFailure());
            Observation seen = _reference.Replica.Observe(reply);

            // A newer version may add fields to its replies.
            _expected.Add(_reference.Replica.IsUpdate ? seen with { Reply = null } : seen);
        }

        LoggedCommand command = _commands[position];
        return command.Index == entry.Index && entry.Payload.Span.SequenceEqual(command.Payload)
            ? command
            : throw new DefectException(
                new Defect(SimulationFailureKind.DivergedReplicas, $"A node applied log index {entry.Index} in place of {command}.")
            );
    }

    /// <summary>Fails if an instance breaks a rule after this many commands, or does not allow what the last one threw.</summary>
    /// <param name="replica">The instance.</param>
    /// <param name="position">The number of commands that its state includes.</param>
    /// <param name="origin">Indented lines that name the instance, unless it is the reference.</param>
    /// <param name="failure">What a typed <c>Apply</c> threw.</param>
    public void RequireRules(Replica replica, int position, string origin = "", Exception? failure = null)
    {
        if (replica.FindViolation(failure) is not { } violation)
        {
            return;
        }

        string place =
            position == 0 ? "before the first command" : $"after {CommandText.Of(_commands[position - 1].ToEntry(), Machine.UseSessions)}";
        string remedy = violation.Remedy is null ? "" : $"\n  {violation.Remedy}";
        SimulationFailureKind kind = violation.Remedy is null ? SimulationFailureKind.BrokenRule : SimulationFailureKind.UnhandledException;
        throw new DefectException(new Defect(kind, $"{violation.Message}\n  {place}{origin}{remedy}{_timeline}", violation.Cause));
    }

    public void OnRestored(int position) => _restores.Add(position);

    public void Dispose() => _reference?.Dispose();
}
