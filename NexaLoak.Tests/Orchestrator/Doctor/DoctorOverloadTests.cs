using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Doctor;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Doctor;

/// <summary>The doctor on a server whose VPN port does not answer in time.</summary>
[Parallelizable]
internal sealed class DoctorOverloadTests
{
    [TestCase(1, "Hint: n1 lacks CPU.")]
    [TestCase(2, "Wrong: Nothing answers")]
    public async Task Only_the_server_that_lacks_CPU_is_told_so(int overloaded, string expected)
    {
        FakeLog log = RolloutLog.Create(3);
        log.Require(new Command { ReportOverload = new() { IsOverloaded = true } }, overloaded);
        Verdict verdict = Overload.Findings(log.State.View.Fleet, FleetBuilder.Time).Single();
        var problem = new VerdictStatus("handled", verdict.Headline, Since: null, verdict.Doing, verdict.You)
        {
            Messages = new(verdict.Problem, verdict.Action, verdict.Remedy),
        };
        using var files = new FleetFiles();
        var patient = new Patient(NodeConfigurationReader.Read(files.Config), Votes: true, IsRunning: true)
        {
            Status = Up.Samples.Fleet(1).Status! with { Problems = [problem] },
        };

        Finding finding = await new VpnCheck(TimeProvider.System).LookAsync(patient, CancellationToken.None);

        Assert.That($"{finding.State}: {finding.Text}", Does.StartWith(expected));
    }
}
