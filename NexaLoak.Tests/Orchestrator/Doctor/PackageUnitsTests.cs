using NexaLoak.Orchestrator.Doctor;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Doctor;

/// <summary>What <c>nexaloak doctor</c> makes of the states of the package's units.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PackageUnitsTests
{
    [TestCase("nexaloak-network.path loaded active waiting enabled -", FindingState.Ok, "watching")]
    [TestCase("nexaloak-network.service loaded inactive dead static oneshot", FindingState.Ok, "watching")]
    [TestCase("nexaloak.service loaded failed failed enabled notify", FindingState.Ok, "watching")]
    [TestCase("nexaloak.service loaded active running disabled notify", FindingState.Hint, "'systemctl enable nexaloak.service'")]
    [TestCase("nexaloak-network.path loaded inactive dead enabled -", FindingState.Wrong, "enable --now nexaloak-network.path")]
    [TestCase("nexaloak-network.path loaded failed failed enabled -", FindingState.Wrong, "restart nexaloak-network.path")]
    [TestCase("nexaloak-network.path loaded active waiting disabled -", FindingState.Hint, "does not start at boot")]
    [TestCase("nexaloak-upgrade.service masked inactive dead masked -", FindingState.Wrong, "unmask nexaloak-upgrade.service")]
    [TestCase("nexaloak-upgrade.service loaded failed failed static oneshot", FindingState.Hint, "last run")]
    [TestCase("nexaloak-future.service loaded activating auto-restart static simple", FindingState.Wrong, "journalctl -u nexaloak-future")]
    public void One_unit(string properties, FindingState state, string words)
    {
        string[] names = ["Id", "LoadState", "ActiveState", "SubState", "UnitFileState", "Type"];
        string block = string.Join('\n', names.Zip(properties.Split(' '), (name, value) => $"{name}={value}"));

        Finding finding = PackageUnitsCheck.Evaluate(SystemdUnit.Parse($"{block}\n\n{block}\n"));

        Assert.That(finding.State, Is.EqualTo(state), finding.Text);
        Assert.That(finding.Text, Does.Contain(words));
        Assert.That(finding.Parts, Has.Count.LessThan(2), "a unit that is listed twice counts once");
    }
}
