using NexaLoak.Orchestrator.Commands;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>The CLI follows an order at a node of this version or of an earlier one.</summary>
public sealed class OrderProgressTests
{
    [TestCase("""{"state":"in_progress","note":null,"events":[{"server":"s1","elapsedSeconds":1.5,"description":"made"}]}""")]
    [TestCase("""{"message":"goes on\n\n   1.5 s  s1: made"}""")]
    public void Both_forms_show_the_same(string json)
    {
        var progress = OrderProgress.Parse(json);

        Assert.That((progress.State, progress.Note, progress.Lines.Single()), Is.EqualTo(("in_progress", "", "   1.5 s  s1: made")));
    }
}
