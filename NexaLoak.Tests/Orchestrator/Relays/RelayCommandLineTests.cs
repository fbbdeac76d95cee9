using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>How <c>nexaloak servers relays</c> is called, and what it says when that is wrong.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class RelayCommandLineTests
{
    [TestCase(1, "There is no configuration at ", "relay", "connect", "--port", "53", "203.0.113.7")]
    [TestCase(1, "There is no configuration at ", "relay", "connect", "203.0.113.7", "--port", "53", "--port", "22")]
    [TestCase(2, "'99999' for --port is not a port. Use a number from 1 to 65535.", "relay", "connect", "--port", "99999")]
    [TestCase(2, "'-1' for --port is not a port. Use a number from 1 to 65535.", "relay", "connect", "--port", "53", "--port", "-1")]
    [TestCase(2, "'' is not an IPv4 address, such as 203.0.113.7.", "-s", "--connect-reverse-proxy")]
    public async Task It_says_what_it_takes(int exitCode, string text, params string[] arguments)
    {
        ProgramResult result = await ProgramRun.RunAsync(arguments);

        Assert.That(result.ExitCode, Is.EqualTo(exitCode));
        Assert.That(result.ErrorText, Does.Contain(text));
    }
}
