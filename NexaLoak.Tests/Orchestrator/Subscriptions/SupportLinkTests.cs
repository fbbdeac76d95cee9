using System.Text;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>Support contacts as operators type them.</summary>
internal sealed class SupportLinkTests
{
    [TestCase(" \u200E@acme_help\n", "https://t.me/acme_help")]
    [TestCase("t.me/+AbC", "https://t.me/+AbC")]
    [TestCase("help@example.com", "mailto:help@example.com")]
    [TestCase("HTTPS://Example.com:8443/a b?c=1#d", "https://example.com:8443/a%20b?c=1#d")]
    [TestCase("Пример.рф/я", "https://xn--e1afmkfd.xn--p1ai/%D1%8F")]
    [TestCase("tg://resolve?domain=acme", "tg://resolve?domain=acme")]
    [TestCase("", "")]
    public void A_contact_becomes_a_URL(string typed, string url) => Assert.That(SupportLink.Parse(typed), Is.EqualTo(url));

    [TestCase("javascript:alert(1)")]
    [TestCase("/help")]
    [TestCase("ask Anna")]
    [TestCase("https://example.com/\r\nset-cookie: a")]
    public void Other_text_is_refused_with_a_remedy(string typed) =>
        Assert.That(() => SupportLink.Parse(typed), Throws.TypeOf<OperatorException>().With.Message.Contains("Give a URL"));

    [Test]
    public void Damaged_input_is_read_or_refused() =>
        Fuzzer.Run(1_000, ByteMutator.Of("https://пример.рф:8443/a?b#c", "@acme", "a@example.com", "tg://resolve?domain=a"), input =>
            SupportLink.Parse(Encoding.UTF8.GetString(input)).Length > 0
        );
}
