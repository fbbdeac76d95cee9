using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Node.Rules;
using Raft.Jepsen.Running.Programs;
using Raft.Transport.Grpc.Hosting;
using static NexaLoak.Tests.Testing.RuledMachines;

namespace NexaLoak.Tests.Groups.Hosted;

internal sealed class GroupRuleTests
{
    /// <summary>The variable belongs to the whole process.</summary>
    [Test]
    [NonParallelizable]
    public async Task A_broken_rule_is_reported_with_its_group()
    {
        using var folder = new TempDirectory();
        Environment.SetEnvironmentVariable(ViolationReport.DirectoryVariable, folder.Path);
        try
        {
            await using var cluster = new GroupCluster { UseGroups = static raft => raft.UseGroups<HandWritten>(sessions: true) };
            await cluster.StartAsync(1, 2, 3);
            RaftGroup[] groups = await cluster.CreateAsync(2);
            await groups[0].Client.ProposeAsync(Encode(1));
            await groups[1].Client.ProposeAsync(Encode(13));
        }
        finally
        {
            Environment.SetEnvironmentVariable(ViolationReport.DirectoryVariable, null);
        }

        Assert.That(
            new ViolationInbox(folder.Path).FindFirst()?.Report.Text,
            Does.Contain("after command 13 at").And.EndWith("in group g1")
        );
    }
}
