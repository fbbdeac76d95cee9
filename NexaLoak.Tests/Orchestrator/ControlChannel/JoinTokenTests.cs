using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>Tokens as they are made, and as people copy them.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class JoinTokenTests
{
    // What a fleet hands out today, a server of any later version has to read.
    private const string Golden =
        "nexaloak1-AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9kZWZnaGlqa2xtbm9wcXJzA8sAcQEc6csAcQIc6csAcQMc6aCUkp0";

    private static readonly JoinToken Token = new(
        [.. Enumerable.Range(0, 32).Select(value => (byte)value)],
        [.. Enumerable.Range(100, 16).Select(value => (byte)value)],
        [.. Enumerable.Range(1, 3).Select(number => new IPEndPoint(IPAddress.Parse($"203.0.113.{number}"), 7401))]);

    [Test]
    public void A_token_is_one_word_of_105_characters_for_three_voters()
    {
        Assert.That(Token.ToString(), Has.Length.EqualTo(105).And.EqualTo(Golden));
        AssertRead(Token.ToString());
    }

    [TestCase("  {0}\n")]
    [TestCase("\"{0}\"")]
    [TestCase("`{0}`")]
    public void What_stands_around_a_token_does_not_matter(string form) => AssertRead(string.Format(null, form, Token));

    [Test]
    public void A_token_that_a_terminal_has_wrapped_is_read() => AssertRead(Token.ToString().Insert(80, "\r\n"));

    [Test]
    public void A_token_with_a_changed_or_missing_character_is_refused()
    {
        string text = Token.ToString();
        for (int i = 0; i < text.Length; i++)
        {
            char other = text[i] == 'A' ? 'B' : 'A';
            Assert.That(JoinToken.TryParse($"{text[..i]}{other}{text[(i + 1)..]}", out _), Is.False, $"character {i} changed");
            Assert.That(JoinToken.TryParse(text[..i], out _), Is.False, $"cut at {i}");
        }
    }

    private static void AssertRead(string text)
    {
        Assert.That(JoinToken.TryParse(text, out JoinToken? read), Is.True, text);
        Assert.That(read!.Authority, Is.EqualTo(Token.Authority));
        Assert.That(read.Secret, Is.EqualTo(Token.Secret));
        Assert.That(read.Voters, Is.EqualTo(Token.Voters));
    }
}
