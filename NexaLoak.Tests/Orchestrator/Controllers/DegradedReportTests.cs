using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>How the other servers learn of a degraded controller.</summary>
[Parallelizable]
internal sealed class DegradedReportTests
{
    [Test]
    public void Before_the_upgrade_is_finished_the_state_is_that_of_a_version_without_the_field() =>
        Assert.That(
            Report(CommandKinds.Baseline, "VitalsReporter", "not a name").StateHash,
            Is.EqualTo(Report(CommandKinds.Baseline).StateHash)
        );

    [Test]
    public void Only_valid_names_are_kept_and_they_survive_a_snapshot()
    {
        FleetView view = Report(CommandKinds.Known, "Reconciler", "Reconciler", "", "two\nlines", new string('x', 65));

        FleetView restored = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(view));
        Assert.That(restored.Fleet.Vitals["n2"].Degraded.Keys, Is.EqualTo(["Reconciler"]));
        Assert.That(restored.StateHash, Is.EqualTo(view.StateHash));
    }

    [TestCase(5, "Handled: n2 is degraded. Nothing to do.")]
    [TestCase(60, "NeedsYou: n2 is degraded. See the error with 'nexaloak servers logs n2'.")]
    [TestCase(200, "", Description = "The report is too old to count.")]
    public void A_failure_that_persists_needs_the_operator(int seconds, string expected)
    {
        var view = new NodeView
        {
            Name = "n1",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = FleetBuilder.Time + (seconds * 1_000),
        };

        IEnumerable<Verdict> findings = ControllerFindings.Of(Report(CommandKinds.Known, "Reconciler").Fleet, view);
        Assert.That(string.Concat(findings.Select(finding => $"{finding.Level}: {finding.Headline}. {finding.You}")), Is.EqualTo(expected));
    }

    private static FleetView Report(IEnumerable<uint> kinds, params string[] names)
    {
        var log = new FakeLog();
        log.Send(new Command { AgreeOnKinds = new AgreeOnKinds { Kinds = { kinds } } });
        log.Send(FleetBuilder.Register(2), 2);
        IEnumerable<DegradedController> degraded = names.Select(name => new DegradedController
        {
            Name = name,
            SinceUnixMs = FleetBuilder.Time,
        });
        log.Send(new Command { ReportVitals = new ReportVitals { Degraded = { degraded } } }, 2);
        Assert.That(log.State.View.Fleet.Vitals.Keys, Is.EqualTo(["n2"]));
        return log.State.View;
    }
}
