using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using NexaLoak.Tests.Groups.Hosted;
using NUnit.Framework;
using Raft.Core.Groups;

namespace NexaLoak.Tests.Hosting.Commands;

/// <summary>The commands in a host that a test starts. The console belongs to the whole test process.</summary>
[NonParallelizable]
internal sealed class EmbeddedCommandTests
{
    [Test]
    [Slow]
    public async Task Groups_are_verified_inspected_and_recovered()
    {
        await using var cluster = new GrpcGroupCluster();
        await cluster.StartAsync(1, 2, 3);
        await cluster.WhenReadyAsync(1, 2, 3);
        await (await cluster[1].CreateAsync("orders")).Client.ProposeAsync(new byte[100]);
        string file = Path.Combine(cluster.Root, "backup");
        await using (FileStream backup = File.Create(file))
        {
            await cluster[1].BackupAsync(backup);
        }

        await cluster.StopAsync(1, 2, 3);
        Assert.That(await RunAsync(cluster, $"--Raft:VerifyBackup={file}"), Does.Contain("Groups: 1.\n  group orders\n"));
        string inspection = await RunAsync(cluster, "--Raft:Inspect=true");
        Assert.That(inspection, Does.Contain("group orders: term "));
        Assert.That(await RunAsync(cluster, SampleNodes.RecoverySettingIn(inspection)), Does.StartWith("Recovered node 1"));

        await cluster.StartAsync(1);
        await cluster.WhenReadyAsync(1);
        RaftGroup orders = (await cluster[1].GetAsync("orders"))!;
        await orders.Client.ProposeAsync(new byte[1]);
        Assert.That(orders.GetStateMachine<Ballast>().Bytes, Is.EqualTo(101));
    }

    [Test]
    public async Task A_node_with_options_in_code_reads_the_commands_from_the_configuration()
    {
        await using var applications = new Applications(1);
        WebApplication app = applications.AddWeb(static builder => builder.Configuration.AddCommandLine(["--Raft:Inspect=true"]));
        Assert.That(await CaptureAsync(() => app.StartAsync()), Does.Contain("has no log"));
    }

    /// <summary>That application maps the peers' routes, which asks for the transport before the host starts.</summary>
    private static Task<string> RunAsync(GrpcGroupCluster cluster, string setting)
    {
        cluster.Settings.Clear();
        cluster.Settings.Add(setting);
        return CaptureAsync(() => cluster.StartAsync(1));
    }

    private static async Task<string> CaptureAsync(Func<Task> start)
    {
        TextWriter console = Console.Out;
        using var output = new StringWriter();
        Console.SetOut(output);
        try
        {
            await Assert.ThatAsync(() => start(), Throws.TypeOf<HostAbortedException>());
            return output.ToString();
        }
        finally
        {
            Console.SetOut(console);
        }
    }
}
