using System.Text.Json;
using NexaLoak.Tests.Acceptance;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>A fleet that runs a released version comes to this one, server by server, and can then do what it could not.</summary>
[Platform(Include = "Linux", Reason = "The demo needs the whole of 127.0.0.0/8.")]
[NonParallelizable]
[FaultCampaign]
public sealed class ReleasedUpgradeTests
{
    [Test]
    public async Task A_fleet_of_the_first_release_is_upgraded_without_a_gap()
    {
        string build = await ReleasedProgram.BuildAsync("0893640");
        using ProgramRun demo = ProgramRun.Start("demo", "--nodes", "3", "--scenario", "upgrade", "--from", build, "--once", "--json");
        ProgramResult result = await demo.WaitAsync(TimeSpan.FromMinutes(5));
        JsonElement last = JsonElement.Parse(result.Output[^1]);
        Assert.That(last.GetProperty("ok").GetBoolean(), Is.True, string.Join('\n', [.. result.Output, .. result.Errors]));
    }
}
