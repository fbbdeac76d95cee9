using NUnit.Framework;
using static NexaLoak.Tests.Hosting.Commands.SampleNodes;

namespace NexaLoak.Tests.Hosting.Commands;

[Long]
internal sealed class BackupCommandTests
{
    [Test]
    public async Task A_backup_is_verified_without_a_node_and_a_bad_one_is_refused()
    {
        using var nodes = new SampleNodes("JobQueue", 1);
        nodes.Start(1);
        await nodes.CallAsync(1, "POST", "jobs?text=secret");
        await nodes.CallAsync(1, "POST", "jobs?text=secret");
        string file = await nodes.BackUpAsync(1);
        string verify = $"--Raft:VerifyBackup={file}";

        string report = (await nodes.RunAloneAsync("JobQueue", verify)).Require();
        Assert.That(report, Does.StartWith($"{file} can be restored.").And.Contain("State.Last: 2\n").And.Contain("State.Jobs: 2 items"));
        Assert.That(report, Does.Not.Contain("secret"));
        Assert.That(Directory.Exists(nodes.PathOf("data")), Is.False);
        Assert.That((await nodes.RunAsync(1, verify)).Require(), Is.EqualTo(report), "beside the running node");

        AssertRefused(await nodes.RunAloneAsync("KeyValue", verify), "the state machine cannot read it");
        AssertRefused(await nodes.RunAloneAsync("JobQueue", $"{verify}x"), "does not exist");
        await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file))[..^1]);
        AssertRefused(await nodes.RunAloneAsync("JobQueue", verify), $"{file} can't be restored. The backup is cut off");
    }

    [Test]
    public async Task The_report_has_the_memory_of_the_state()
    {
        using var nodes = new SampleNodes("KeyValue", 1);
        nodes.Start(1);
        for (int key = 0; key < 1500; key++)
        {
            await nodes.CallAsync(1, "PUT", $"kv/{key}?value={new string('x', 8000)}");
        }

        // 12 million characters take 23 MiB.
        string verify = $"--Raft:VerifyBackup={await nodes.BackUpAsync(1)}";
        Assert.That((await nodes.RunAloneAsync("KeyValue", verify)).Require(), Does.Contain("memory: up to 30 MiB"));
        AssertRefused(await nodes.RunWithHeapLimitAsync("KeyValue", 32 << 20, verify), "not enough memory to verify");
    }

    [TestCase("--Raft:Inspect")]
    [TestCase("--raft:verifybackup=")]
    [TestCase("--Raft:VerifyBackup", "")]
    [TestCase("--Raft:Recover=")]
    public async Task A_command_without_a_value_starts_no_node(params string[] arguments)
    {
        using var nodes = new SampleNodes("KeyValue", 1);
        AssertRefused(await nodes.RunAsync(1, arguments), "has no value");
    }

    [Test]
    public async Task A_durable_state_is_never_replaced()
    {
        using var nodes = new SampleNodes("SqliteJournal", 1);
        nodes.Start(1);
        await nodes.CallAsync(1, "POST", "lines", "first");
        await nodes.StopAsync(1);
        await File.WriteAllBytesAsync(nodes.PathOf("backup"), await BackupCheckTests.WriteAsync([], version: 1));

        AssertRefused(await nodes.RunAsync(1, $"--Raft:VerifyBackup={nodes.PathOf("backup")}"), "has data on disk");

        nodes.Start(1);
        Assert.That(System.Text.Encoding.UTF8.GetString(await nodes.CallAsync(1, "GET", "lines")), Does.Contain("first"));
    }
}
