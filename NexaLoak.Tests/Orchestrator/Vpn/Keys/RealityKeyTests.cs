using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Keys;

/// <summary>How keys are written, and where a template may use one.</summary>
public sealed class RealityKeyTests
{
    // Alice's key pair in RFC 7748, section 6.1.
    public const string Private = "dwdtCnMYpX08FsFyUbJmRd9ML4frwJkqsXf7pR25LCo";
    public const string Public = "hSDwCYkwp1R0i33ctD73Wg2_Og0mOBr066SpjqqbTmo";

    [TestCase(Private)]
    [TestCase($" {Private}=\r\n")]
    [TestCase($"PrivateKey: {Private}\nPassword (PublicKey): {Public}\nHash32: x\n")]
    [TestCase($"Private key: {Private}\nPublic key: {Public}")]
    public void A_key_is_read_in_the_notations_of_Xray(string text) =>
        Assert.That(RealityKey.Parse(text) is { } key ? (key.PrivateKey, key.PublicKey) : default, Is.EqualTo((Private, Public)));

    [TestCase("")]
    [TestCase("short")]
    [TestCase($"{Private}A")]
    [TestCase($"Public key: {Public}")]
    [TestCase($"{Private}\n{Public}")]
    public void Anything_else_is_no_key(string text) => Assert.That(RealityKey.Parse(text), Is.Null);

    [TestCase("\"ab\"", "\"${reality}\"", "only as the whole value")]
    [TestCase("${reality}", "x${reality}", "must be the whole value")]
    [TestCase("${reality}", Private, "so that it can be sealed")]
    [TestCase("privateKey", "mldsa65Seed", "Write only the key")]
    public void A_template_has_the_fleet_key_only_as_a_private_key(string part, string replacement, string refusal) =>
        Assert.That(
            () => OperatorDocument.Parse(KeyLog.Template().Replace(part, replacement, StringComparison.Ordinal), "test"),
            Throws.TypeOf<OperatorException>().With.Message.Contains(refusal).And.Message.Not.Contains(Private)
        );
}
