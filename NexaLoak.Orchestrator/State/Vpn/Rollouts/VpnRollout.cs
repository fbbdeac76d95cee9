using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

/// <summary>
/// A candidate revision on its way to the servers, and the changes that wait for it to finish. Their secrets are in
/// <see cref="RevisionSecrets"/>. A candidate that was rolled back stays until the next one, so that an operator can force it.
/// </summary>
internal sealed record VpnRollout
{
    /// <summary>How long one server runs an engine version that no operator has asked for, before the others get it.</summary>
    public static readonly TimeSpan EngineTrial = TimeSpan.FromMinutes(10);

    /// <summary>Before the first change.</summary>
    public static VpnRollout None { get; } = new();

    /// <summary>Counts the rollouts, so that a late command cannot affect the next one.</summary>
    public ulong Number { get; init; }

    /// <summary>Whether the candidate is being rolled out.</summary>
    public bool IsActive { get; init; }

    /// <summary>When the last rollout began.</summary>
    public long SinceUnixMs { get; init; }

    /// <summary>The candidate's config template; <c>null</c> if it keeps the stable one.</summary>
    public VpnDocument? Document { get; init; }

    /// <summary>The candidate's engine version; empty if it keeps the stable one.</summary>
    public string Engine { get; init; } = "";

    /// <summary>The servers that the active rollout has reached, by name.</summary>
    public ImmutableSortedDictionary<string, VpnStep> Steps { get; init; } =
        ImmutableSortedDictionary.Create<string, VpnStep>(StringComparer.Ordinal);

    /// <summary>The template for the next rollout.</summary>
    public VpnDocument? QueuedDocument { get; init; }

    /// <summary>The template that was stable before the current one.</summary>
    public VpnDocument? PreviousDocument { get; init; }

    /// <summary>The version of the last template that was queued.</summary>
    public ulong LastVersion { get; init; }

    /// <summary>The last rollback, until an operator dismisses it or a later change of the same input succeeds.</summary>
    public VpnRollback? Rollback { get; init; }

    /// <summary>Whether the stable revision was in use before a restore, and no rollout has begun since.</summary>
    public bool IsRestored { get; init; }

    /// <summary>When the active rollout last made progress.</summary>
    public long ProgressUnixMs => Steps.Values.Select(step => step.SinceUnixMs).Append(SinceUnixMs).Max();

    /// <summary>Whether a server should run the candidate instead of the stable revision.</summary>
    public bool RunsCandidate(string server) => Steps.GetValueOrDefault(server) is { Phase: VpnStepPhase.Testing or VpnStepPhase.Passed };

    /// <summary>What an exit node needs: its own step, and which template the servers that it probes run.</summary>
    public VpnRollout For(string server, IEnumerable<string> watched)
    {
        ImmutableSortedDictionary<string, VpnStep> steps = None
            .Steps.AddRange(watched.Where(RunsCandidate).Select(name => KeyValuePair.Create(name, new VpnStep(VpnStepPhase.Passed, 0))))
            .AddRange(Steps.Where(step => step.Key == server));
        return steps.IsEmpty
            ? None
            : new VpnRollout
            {
                Number = Number,
                IsActive = true,
                Document = Document,
                Engine = Engine,
                Steps = steps,
            };
    }

    /// <summary>The snapshot record; <c>null</c> while there is nothing to store.</summary>
    public VpnRolloutRecord? ToRecord() =>
        Number == 0 && LastVersion == 0 && PreviousDocument is null && !IsRestored
            ? null
            : new VpnRolloutRecord
            {
                Number = Number,
                IsActive = IsActive,
                SinceUnixMs = SinceUnixMs,
                Document = Document?.ToRecord(),
                Engine = Engine,
                Steps = { Steps.Select(step => step.Value.ToRecord(step.Key)) },
                QueuedDocument = QueuedDocument?.ToRecord(),
                PreviousDocument = PreviousDocument?.ToRecord(),
                LastVersion = LastVersion,
                Rollback = Rollback?.ToRecord(),
                IsRestored = IsRestored,
            };

    /// <summary>The inverse of <see cref="ToRecord"/>.</summary>
    public static VpnRollout From(VpnRolloutRecord? record) =>
        record is null
            ? None
            : new VpnRollout
            {
                Number = record.Number,
                IsActive = record.IsActive,
                SinceUnixMs = record.SinceUnixMs,
                Document = record.Document is null ? null : VpnDocument.From(record.Document),
                Engine = record.Engine,
                Steps = None.Steps.AddRange(record.Steps.Select(step => KeyValuePair.Create(step.Server, VpnStep.From(step)))),
                QueuedDocument = record.QueuedDocument is null ? null : VpnDocument.From(record.QueuedDocument),
                PreviousDocument = record.PreviousDocument is null ? null : VpnDocument.From(record.PreviousDocument),
                LastVersion = record.LastVersion,
                Rollback = record.Rollback is null ? null : VpnRollback.From(record.Rollback),
                IsRestored = record.IsRestored,
            };
}
