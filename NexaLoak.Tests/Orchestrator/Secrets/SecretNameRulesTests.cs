using NexaLoak.Orchestrator.Features.Secrets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Secrets;

/// <summary>Mistyped names of secrets.</summary>
public sealed class SecretNameRulesTests
{
    [TestCase("cloudfare", "cloudflare")]
    [TestCase("cloudflare-token", "cloudflare")]
    [TestCase("domain-tsl", "domain-tls")]
    [TestCase("admin-tls", null)]
    [TestCase("warp", null)]
    public void A_near_miss_gets_a_warning(string name, string? meant) =>
        Assert.That(SecretNameRules.TypoWarning(name), meant is null ? Is.Null : Does.Contain($"'nexaloak secrets set {meant}'"));
}
