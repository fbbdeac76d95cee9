using NexaLoak.Orchestrator.Api;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Core.Node.Identity;

namespace NexaLoak.Tests.Orchestrator;

internal sealed class RaftAdviceTests
{
    [Test]
    public void An_operator_is_told_the_command_of_the_fleet() =>
        Assert.That(
            RaftAdvice.Of(new(RaftHealthState.Unhealthy, LostDataRule.Explanation)),
            Does.StartWith("This cluster was bootstrapped").And.EndWith("run 'nexaloak recover' on its server.").And.Not.Contain("Raft:")
        );
}
