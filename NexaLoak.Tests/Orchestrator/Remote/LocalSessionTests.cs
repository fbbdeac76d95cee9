using NexaLoak.Orchestrator.Remote;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Remote;

/// <summary>This machine as a server.</summary>
public sealed class LocalSessionTests
{
    [TestCase("localhost", true)]
    [TestCase("root@localhost", false)]
    [TestCase("localhost:2222", false)]
    public void Only_the_bare_name_needs_no_SSH(string text, bool isLocal) =>
        Assert.That(SshTarget.Parse(text).IsLocal, Is.EqualTo(isLocal));

    [Test]
    public async Task A_script_gets_its_input_and_returns_both_streams_and_its_exit_code()
    {
        Prerequisites.Root();
        await using SshSession session = await SshSession.OpenAsync(SshTarget.Parse("localhost"), default);
        using var input = new MemoryStream("text"u8.ToArray());

        SshResult result = await session.RunAsRootAsync("cat; echo error >&2; exit 7", input, default);

        Assert.That(result, Is.EqualTo(new SshResult(7, "text", "error\n")));
    }
}
