using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

/// <summary>Moves the inputs of a revision (template, secrets, engine version) from queued to candidate to stable.</summary>
internal static class VpnRevisions
{
    /// <summary>The name of the template among the inputs.</summary>
    public const string ConfigInput = "VPN config";

    /// <summary>The name of the engine version among the inputs.</summary>
    public const string EngineInput = "VPN engine";

    /// <summary>The name of the fleet's names among the inputs.</summary>
    public const string NamesInput = "DNS names";

    /// <summary>Whether changes are rolled out. They apply at once until the kinds are agreed and a server has run a template.</summary>
    public static bool NeedRollout(FleetData fleet) =>
        CommandKinds.IsAgreed(fleet, Command.KindOneofCase.StepVpnRollout)
        && (
            fleet.VpnRollout.IsActive
            || HasQueued(fleet)
            || fleet.DocumentUses.Values.Any(use => use.Version > 0)
            || (fleet.VpnRollout.IsRestored && fleet.DocumentUses.IsEmpty)
        );

    /// <summary>A restore forgets the voters' reports. Until the new voter reports, a change must not count as the fleet's first.</summary>
    public static FleetData BeforeRestore(FleetData backup) =>
        CommandKinds.IsAgreed(backup, Command.KindOneofCase.ReplaceRollout) && NeedRollout(backup)
            ? backup with
            {
                VpnRollout = backup.VpnRollout with { IsRestored = true },
            }
            : backup;

    /// <summary>Whether a change waits for the next rollout.</summary>
    public static bool HasQueued(FleetData fleet) =>
        fleet.VpnRollout.QueuedDocument is not null || RevisionSecrets.With(fleet, RevisionSecrets.Queued).Any();

    /// <summary>Whether the active rollout is that of the engine version that an operator has asked for.</summary>
    public static bool IsEngineRequested(FleetData fleet) =>
        fleet.VpnRollout is { IsActive: true, Engine.Length: > 0 } rollout && rollout.Engine == fleet.Engine.Requested;

    /// <summary>The engine version that an operator has asked for, until its rollout begins; empty for none.</summary>
    public static string QueuedEngine(FleetData fleet) => IsEngineRequested(fleet) ? "" : fleet.Engine.Requested;

    /// <summary>What the candidate changes: <see cref="ConfigInput"/>, <see cref="EngineInput"/> and names of secrets.</summary>
    public static string[] CandidateInputs(FleetData fleet) =>
        Name(
            fleet,
            RevisionSecrets.Candidate,
            fleet.VpnRollout.Document is not { } document ? ""
                : ChangesOnlyNames(fleet, document) ? NamesInput
                : ConfigInput,
            fleet.VpnRollout.Engine.Length == 0 ? "" : EngineInput
        );

    /// <summary>The candidate for operators; empty if there is none.</summary>
    public static string DescribeCandidate(FleetData fleet) =>
        Describe(fleet, RevisionSecrets.Candidate, fleet.VpnRollout.Document, fleet.VpnRollout.Engine);

    /// <summary>The queued changes for operators; empty if there are none.</summary>
    public static string DescribeQueued(FleetData fleet) =>
        Describe(fleet, RevisionSecrets.Queued, fleet.VpnRollout.QueuedDocument, QueuedEngine(fleet));

    /// <summary>The servers whose node runs the engine and, for an engine version, has it installed.</summary>
    public static IEnumerable<string> Participants(FleetData fleet, string engine) =>
        fleet.DocumentUses.Keys.Where(server => engine.Length == 0 || fleet.Engine.Has(server, engine));

    /// <summary>Makes the queued changes the candidate, in place of the last one.</summary>
    public static FleetData Dequeue(FleetData fleet)
    {
        FleetData next = RevisionSecrets.Move(Discard(fleet), RevisionSecrets.Queued, RevisionSecrets.Candidate);
        return next with { VpnRollout = next.VpnRollout with { Document = next.VpnRollout.QueuedDocument, QueuedDocument = null } };
    }

    /// <summary>Makes the candidate the stable revision.</summary>
    public static FleetData Commit(FleetData fleet, long nowUnixMs)
    {
        VpnRollout rollout = fleet.VpnRollout;
        return Discard(
            RevisionSecrets.Move(fleet, RevisionSecrets.Candidate, RevisionSecrets.Stable) with
            {
                Vpn = rollout.Document ?? fleet.Vpn,
                Engine = rollout.Engine.Length == 0 ? fleet.Engine : EngineCommands.Switch(Settled(fleet), rollout.Engine, nowUnixMs),
                VpnRollout = rollout with { Rollback = rollout.Rollback?.Without(CandidateInputs(fleet)) },
            }
        );
    }

    /// <summary>Returns all servers to the stable revision, and records why.</summary>
    public static FleetData RollBack(FleetData fleet, string cause, long nowUnixMs) =>
        fleet with
        {
            Engine = fleet.VpnRollout.Engine.Length == 0 ? fleet.Engine : EngineCommands.Retire(Settled(fleet), fleet.VpnRollout.Engine),
            VpnRollout = fleet.VpnRollout with
            {
                IsActive = false,
                Steps = VpnRollout.None.Steps,
                Rollback = new VpnRollback(CandidateInputs(fleet), DescribeCandidate(fleet), cause, nowUnixMs),
            },
        };

    /// <summary>Forgets the candidate, and returns all servers to the stable revision.</summary>
    public static FleetData Discard(FleetData fleet) =>
        RevisionSecrets.Move(fleet, RevisionSecrets.Candidate, to: null) with
        {
            VpnRollout = fleet.VpnRollout with { IsActive = false, Document = null, Engine = "", Steps = VpnRollout.None.Steps },
        };

    /// <summary>An operator's choice of an engine version ends the rollout of one, and dismisses its rollback.</summary>
    public static FleetData AfterEnginePin(FleetData fleet)
    {
        FleetData next = fleet.VpnRollout.Engine.Length > 0 ? Discard(fleet) : fleet;
        return next.VpnRollout.Rollback?.Inputs.Contains(EngineInput) is true
            ? next with
            {
                VpnRollout = next.VpnRollout with { Rollback = null },
            }
            : next;
    }

    private static FleetEngine Settled(FleetData fleet) => fleet.Engine with { Requested = QueuedEngine(fleet) };

    private static bool ChangesOnlyNames(FleetData fleet, VpnDocument document) =>
        document.HasContentOf(fleet.Vpn) && !document.Names.SequenceEqual(fleet.Vpn.Names);

    private static string Describe(FleetData fleet, VpnDocument? document) =>
        document is null ? ""
        : ChangesOnlyNames(fleet, document) ? "the new list of DNS names"
        : $"version {document.Version} of the VPN config";

    private static string Describe(FleetData fleet, string suffix, VpnDocument? document, string engine) =>
        string.Join(
            " and ",
            Name(fleet, suffix, Describe(fleet, document), engine)
                .Select(name => fleet.Secrets.Secrets.ContainsKey(name + suffix) ? $"the new secret {name}" : name)
        );

    private static string[] Name(FleetData fleet, string suffix, string document, string engine) =>
        [.. RevisionSecrets.With(fleet, suffix).Prepend(document).Append(engine).Where(name => name.Length > 0)];
}
