using NexaLoak.Orchestrator.Doctor;
using NexaLoak.Tests.Orchestrator.Up;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Doctor;

/// <summary>What <c>doctor</c> says about a server that the fleet lists at 203.0.113.1.</summary>
public sealed class AddressCheckTests
{
    [TestCase("203.0.113.1", true, "down", "^Ok ")]
    [TestCase("203.0.113.9", true, "unknown", "^Wrong .*'nexaloak servers address set n1=203.0.113.9'")]
    [TestCase("203.0.113.1", false, "healthy", "^Ok .*NAT")]
    [TestCase("203.0.113.1", false, "down", "^Wrong .*'nexaloak servers address set n1=ADDRESS'")]
    [TestCase("203.0.113.1", false, null, "^Hint .*'nexaloak servers address set n1=ADDRESS'")]
    public void A_changed_address_is_named(string own, bool isLocal, string? state, string pattern)
    {
        Finding finding = AddressCheck.Evaluate(
            "n1",
            own,
            isLocal,
            state is null ? null : Samples.Fleet(1).Status!.Servers![0] with { State = state }
        );

        Assert.That($"{finding.State} {finding.Text}", Does.Match(pattern));
    }
}
