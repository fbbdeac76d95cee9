using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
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
    [Long]
    public async Task A_failed_upload_is_reported_with_its_target_and_the_remedy()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        await using WebApplication store = StubServer.Build();
        await store.StartAsync();
        string key = BackupFile.MakeKey(Path.Combine(fleet.Files.Root, "backup.key"));
        BackupController backups = fleet.ServicesOf(0).GetRequiredService<BackupController>();

        await ScheduleAsync(fleet, new JsonObject { ["key"] = key, ["upload"] = store.Urls.Single() });

        string? error = null;
        await Eventually.Holds(() => (error = backups.Health.LastError?.Message) is not null, "the upload has failed");
        Assert.That(error, Does.Contain("backup to 127.0.0.1 failed").And.Contain("404").And.Contain("nexaloak backup schedule"));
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

    [Test]
    [Long]
    public async Task The_status_reminds_of_the_recovery_file_until_a_copy_with_the_current_key_is_confirmed()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        Assert.That(await RemindsAsync(), Is.False);
        await fleet.Connect().V2Async("PUT", "secrets/ca-key-on-n1", """{ "value": "certificate" }""");
        foreach (string name in (string[])["first.key", "second.key"])
        {
            await ScheduleAsync(fleet, new JsonObject { ["key"] = BackupFile.MakeKey(Path.Combine(fleet.Files.Root, name)) });
            Assert.That(await RemindsAsync(), Is.True, name);

            (await ProgramRun.RunAsync("snapshot", "recovery-saved", "--config", fleet.Files.Config)).Require("confirming");
            await ScheduleAsync(fleet, new JsonObject { ["keep"] = 3 });
            Assert.That(await RemindsAsync(), Is.False, name);
        }

        async Task<bool> RemindsAsync() =>
            (await fleet.Connect().V2Async("GET", "status")).ToString().Contains("may exist only on n1", StringComparison.Ordinal);
    }

    [Test]
    public async Task An_upload_URL_is_tested_when_it_changes_and_kept_by_other_changes()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        await using WebApplication store = StubServer.Build();
        store.Run(http =>
        {
            http.Response.StatusCode = http.Request.Headers.Authorization == $"Basic {Convert.ToBase64String("me:r@ight"u8)}" ? 201 : 403;
            return Task.CompletedTask;
        });
        await store.StartAsync();
        string host = new Uri(store.Urls.Single()).Authority;
        (string right, string wrong) = ($"http://me:r%40ight@{host}/kept/", $"http://me:mistyped@{host}/kept/");
        BackupPlanReader plans = fleet.ServicesOf(0).GetRequiredService<BackupPlanReader>();
        await fleet.Connect().V2Async("POST", "backup/key");

        Assert.That((await ScheduleAsync(fleet, new JsonObject { ["upload"] = wrong })).Warning, Does.Contain("HTTP 403"));
        ApiReply accepted = await ScheduleAsync(fleet, new JsonObject { ["upload"] = right, ["everyHours"] = 6 });
        Assert.That((accepted.Status, accepted.Warning), Is.EqualTo((200, (string?)null)));
        Assert.That((await PatchAsync("upload", wrong)).Warning, Does.Contain("HTTP 403").And.Not.Contain("mistyped"));

        await store.StopAsync();
        Assert.That((await PatchAsync("upload", right)).Warning, Does.Contain("the connection failed"));
        Assert.That((await PatchAsync("upload", right)).Warning, Does.Contain("the connection failed"), "the same URL again");
        Assert.That((await PatchAsync("keep", 30)).Warning, Is.Null);
        Assert.That((plans.Current.Every.TotalHours, plans.Current.Kept, plans.Current.Upload?.AbsoluteUri), Is.EqualTo((6.0, 30, right)));

        await PatchAsync("upload", null);
        Assert.That(plans.Current.Upload, Is.Null);

        Task<ApiReply> PatchAsync(string field, JsonNode? value) =>
            fleet.Connect().V2Async("PATCH", "backup/schedule", new JsonObject { [field] = value }.ToJsonString());
    }

    [Test]
    [Long]
    public async Task The_command_changes_only_what_it_names_and_its_released_spelling_replaces_all()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        await using WebApplication store = StubServer.Build();
        store.Run(_ => Task.CompletedTask);
        await store.StartAsync();
        string url = store.Urls.Single();

        Assert.That(await RunAsync("backup", "--public-key", NewKey("first"), "--upload", url), Is.EqualTo((14, true)));
        Assert.That(await RunAsync("backup", "--keep", "30"), Is.EqualTo((30, true)));
        Assert.That(await RunAsync("backup"), Is.EqualTo((30, true)));
        Assert.That(await RunAsync("backup", "--public-key", NewKey("second")), Is.EqualTo((30, true)));
        Assert.That(await RunAsync("backup", "--upload", "none"), Is.EqualTo((30, false)));
        Assert.That(await RunAsync("snapshot", "--upload", url), Is.EqualTo((14, true)));
        Assert.That(await RunAsync("snapshot"), Is.EqualTo((14, false)));

        string NewKey(string name) => BackupFile.MakeKey(Path.Combine(fleet.Files.Root, name));

        async Task<(int Kept, bool Uploads)> RunAsync(string noun, params string[] options)
        {
            (await ProgramRun.RunAsync([noun, "schedule", .. options, "--config", fleet.Files.Config])).Require("scheduling");
            BackupPlan plan = fleet.ServicesOf(0).GetRequiredService<BackupPlanReader>().Current;
            return (plan.Kept, plan.Upload is not null);
        }
    }

    private static Task<ApiReply> ScheduleAsync(EmbeddedFleet fleet, JsonObject plan) =>
        fleet.Connect().V2Async("PUT", "backup/schedule", new JsonObject { ["content"] = plan.ToJsonString() }.ToJsonString());
}
