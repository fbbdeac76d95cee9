using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>The data plane has the restrictions of the node, and a user of its own.</summary>
public sealed class DataPlaneUnitTests
{
    [Test]
    public void The_data_plane_has_the_sandbox_of_the_node()
    {
        Assert.That(Sandbox(NodeUnit.Name), Does.Contain("MemorySwapMax=0").And.Contain("ProtectSystem=strict"));
        Assert.That(Sandbox(NodeUnit.Name).Except(Sandbox(DataPlaneClient.Unit)), Has.One.Items.And.All.StartsWith("ReadWritePaths="));
        Assert.That(File.ReadLines(Path.Combine(DebianPackage.Sources, DataPlaneClient.Unit)), Does.Contain($"User={DataPlaneUser.Name}"));

        static string[] Sandbox(string unit) =>
            [
                .. File.ReadLines(Path.Combine(DebianPackage.Sources, unit))
                    .SkipWhile(line => !line.StartsWith("LimitNOFILE=", StringComparison.Ordinal))
                    .TakeWhile(line => line != "[Install]")
                    .Where(line => line is not ("" or ['#', ..]) && !line.StartsWith("Environment=", StringComparison.Ordinal)),
            ];
    }

    [TestCase("", "", null)]
    [TestCase("[Service]|Environment=A=1|ExecStart=|ExecStart=/bin/x \\|  --y=z|# User=root|[Unit]|After=x", "", null)]
    [TestCase("[Service]|ReadWritePaths=/var/log/v2ray", "", "ReadWritePaths")]
    [TestCase("[Service]|ReadWritePaths=/var/log/v2ray", "[Service]|ReadWritePaths=/srv", "ReadWritePaths")]
    [TestCase("[Service]|ReadWritePaths=/var/log/v2ray", "[Service]|ReadWritePaths = /var/log/v2ray|Nice=1", null)]
    [TestCase("[Service]|Restart=always|LogsDirectory=v2ray", "", "LogsDirectory")]
    [TestCase("[Service]|User=root", "", "User")]
    public void Access_that_only_the_node_was_given_is_found(string node, string dataPlane, string? key) =>
        Assert.That(DropIns.FindMissing(node.Split('|'), dataPlane.Split('|')), Is.EqualTo(key));
}
