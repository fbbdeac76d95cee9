using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>How a command ended, and what it printed.</summary>
internal sealed record CommandResult(int ExitCode, string Output, string Error)
{
    /// <summary>Returns the standard output, or fails the test if the command did not succeed.</summary>
    public string Require(string what)
    {
        Assert.That(ExitCode, Is.Zero, $"{what}\n{Output}{Error}");
        return Output;
    }
}
