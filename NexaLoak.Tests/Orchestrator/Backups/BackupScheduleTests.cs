using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Sealing;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Backups;

/// <summary>Changes of the backup schedule.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
[Slow]
internal sealed class BackupScheduleTests
{
    [Test]
    [Long]
    public async Task A_new_key_gets_a_backup_before_the_next_one_is_due()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        string folder = Directory.CreateDirectory(fleet.ServicesOf(0).GetRequiredService<BackupController>().Folder).FullName;
        foreach (string name in (string[])["first.key", "second.key"])
        {
            string file = Path.Combine(fleet.Files.Root, name);
            await ScheduleAsync(fleet, new JsonObject { ["key"] = BackupFile.MakeKey(file) });
            await Eventually.Holds(() => Directory.GetFiles(folder, "*.backup").Any(IsOpened), $"{name} opens a backup");

            bool IsOpened(string backup) => OpenedBackup.FindKey(File.ReadAllBytes(backup), RecoveryFile.Read(file)) is not null;
        }
    }

    [Test]
    public async Task A_schedule_without_a_key_keeps_the_current_one()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        string key = BackupFile.MakeKey(Path.Combine(fleet.Files.Root, "backup.key"));
        Assert.That((await ScheduleAsync(fleet, new JsonObject { ["keep"] = 3 })).ToString(), Does.Contain("No backup key is set"));

        await ScheduleAsync(fleet, new JsonObject { ["key"] = key });
        await ScheduleAsync(fleet, new JsonObject { ["keep"] = 3 });

        BackupPlan plan = fleet.ServicesOf(0).GetRequiredService<BackupPlanReader>().Current;
        Assert.That((BackupFile.WriteKey(plan.Key), plan.Kept), Is.EqualTo((key, 3)));
    }

    private static Task<ApiReply> ScheduleAsync(EmbeddedFleet fleet, JsonObject plan) =>
        fleet.Connect().V2Async("PUT", "backup/schedule", new JsonObject { ["content"] = plan.ToJsonString() }.ToJsonString());
}
