using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet.Health;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

/// <summary>Rounds are written as "port" if it is open, and as inbound, target and +, - or ! (advisory) for each request.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class CheckResultsTests
{
    [TestCase("port a1+", "port a1+", false)]
    [TestCase("port a1+", "port a1-", true)]
    [TestCase("port a1+", "a1+", true)]
    [TestCase("a1+", "a1+", false)]
    [TestCase("port a1- a2+", "port a1- a2+", false)]
    [TestCase("port a1+ b1+", "port a1+ b1-", true)]
    [TestCase("port a1+", "port b1-", true)]
    [TestCase("port a1+", "port a1+ b1-", false)]
    [TestCase("port a1+", "port", false)]
    [TestCase("port ac- at+", "port ac- at+", false)]
    [TestCase("port ac+ at+", "port ac+ at-", true)]
    public void Only_a_check_that_passed_before_can_regress(string before, string after, bool isRegression) =>
        Assert.That(Parse(after).FindRegression([.. Parse(before).Passed]) is not null, Is.EqualTo(isRegression));

    [TestCase("port", false)]
    [TestCase("port a1- a2+", false)]
    [TestCase("port a1- a2-", true)]
    [TestCase("a1+", true)]
    [TestCase("port ac+ at+ a1-", true)]
    [TestCase("port ac- at+ a1+", true)]
    [TestCase("port ac+ at- a1+", false)]
    [TestCase("port a1+ bc! b1!", false)]
    public void A_server_is_broken_if_it_serves_nobody(string round, bool isBroken) =>
        Assert.That(Parse(round).IsBroken, Is.EqualTo(isBroken));

    private static string Target(char sign) =>
        sign switch
        {
            'c' => CheckResult.Certificate,
            't' => CheckResult.Trust,
            _ => $"http://site{sign}.test/",
        };

    private static CheckResults Parse(string round) =>
        new(
            round.StartsWith("port", StringComparison.Ordinal) ? "" : "closed",
            [
                .. round
                    .Split(' ')
                    .Except(["port"])
                    .Select(one => new EndToEndResult(one[..1], Target(one[1]), one[2] == '+' ? "" : "failed")
                    {
                        IsAdvisory = one[2] == '!',
                    }),
            ]
        );
}
