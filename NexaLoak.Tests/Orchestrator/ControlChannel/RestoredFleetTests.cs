using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>A fleet whose voters are all lost goes on from a backup, on a server at another address.</summary>
[Platform(Include = "Linux", Reason = "Each server needs an address of 127.0.0.0/8 to itself.")]
[Parallelizable]
[Long]
public sealed class RestoredFleetTests
{
    [Test]
    public async Task A_fleet_whose_only_voter_is_lost_goes_on_from_a_backup_and_the_others_find_it()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        string key = Path.Combine(fleet.Root, "backup.key"), backup = Path.Combine(fleet.Root, "fleet.backup");
        await fleet.AddAsync(2);
        await fleet.AddAsync(3);
        await fleet.CommandAsync(1, "users", "add", "ada");
        await fleet.CommandAsync(1, "tokens", "add", "old");

        ProgramResult early = await ProgramRun.RunAsync("snapshot", "save", backup, "--config", fleet.FolderOf(1));
        Assert.That(string.Concat(early.Errors), Does.Contain("nexaloak backup key"), "nobody has said for whom");
        string publicKey = await RunAsync("snapshot", "key", key);
        string keyText = await File.ReadAllTextAsync(key);
        var uploads = new ConcurrentQueue<string>();
        await using WebApplication elsewhere = await StartStoreAsync(uploads);
        await fleet.CommandAsync(1, "snapshot", "schedule", "--key", publicKey, "--upload", $"{elsewhere.Urls.Single()}/kept");
        ProgramResult mixedUp = await ProgramRun.RunAsync("snapshot", "save", key, "--config", fleet.FolderOf(1));
        Assert.That((mixedUp.ExitCode, await File.ReadAllTextAsync(key)), Is.EqualTo((1, keyText)), "the key is not overwritten");
        Assert.That(string.Concat(mixedUp.Errors), Does.Contain("is not a backup"));
        await fleet.CommandAsync(1, "snapshot", "save", backup);
        await fleet.CommandAsync(1, "snapshot", "save", backup);
        Assert.That(await RunAsync("snapshot", "inspect", backup, "--key", key), Does.Contain("3 servers: n1, n2 and n3; n1 voted").And.Contain("1 user"));
        string kept = Path.Combine(fleet.FolderOf(1), "data", "backups");
        await Eventually.Holds(() => Directory.Exists(kept) && Directory.GetFiles(kept, "*.backup").Length == 1, "the founder keeps one by itself");
        await Eventually.Holds(() => uploads.Count == 2, "it is put elsewhere, at the second try");
        Assert.That(uploads.Distinct().Single(), Is.EqualTo($"PUT /kept/{Path.GetFileName(Directory.GetFiles(kept).Single())}"));
        await Eventually.Holds(() => fleet.Cloud.Records.Any(record => record.Type == "TXT" && record.Content.Contains($"{fleet.AddressOf(1)}:", StringComparison.Ordinal)), "the zone names the voter");

        // One is removed after the backup, and the founder is lost for good.
        await fleet.CommandAsync(1, "remove", "n3", "--seized");
        await fleet.RunOf(3).WaitAsync(Eventually.Limit);
        await fleet.CrashAsync(1);

        ProgramResult taken = await ProgramRun.RunAsync(
            "snapshot", "restore", backup, "--key", key, "--authority", fleet.Authority,
            "--node", $"n2={fleet.AddressOf(4)}", "--out", fleet.FolderOf(4));
        Assert.That(string.Concat(taken.Errors), Does.Contain("has an exit node named n2"));

        string told = await RunAsync("snapshot", "restore", backup, "--key", key, "--authority", fleet.Authority, "--node", $"n4={fleet.AddressOf(4)}", "--out", fleet.FolderOf(4));
        Assert.That(told, Does.Contain("nexaloak servers confirm").And.Contain("renewals of leaked links"));
        await fleet.GiveRuntimeFolderAsync(4);
        fleet.Start(4);
        await Eventually.HoldsAsync(
            async () => (await fleet.StatusAsync(4))?.Verdict?.You.Contains("nexaloak servers confirm", StringComparison.Ordinal) == true, "the restored fleet asks which servers are still its own");
        Assert.That(await fleet.CommandAsync(4, "users", "list"), Does.Contain("ada"));
        Assert.That(await fleet.CommandAsync(4, "tokens", "list"), Does.StartWith("There are no tokens"), "one of them may have been ended since");

        await fleet.CommandAsync(4, "remove", "n3", "--seized");
        await fleet.CommandAsync(4, "confirm");
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(2) is { Ready: true, Leader: "n4" }, "n2 has found the new voter");
        await Eventually.Holds(() => fleet.Addresses.SequenceEqual([$"{fleet.AddressOf(2)}", $"{fleet.AddressOf(4)}"]), "the domain points to those that are left, by the token out of the backup");

        // The founder turns up again: nobody listens to it any more.
        fleet.Start(1);
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(1) is not null, "the founder is up");
        Assert.That((await fleet.StatusAsync(2))!.Leader, Is.EqualTo("n4"));
    }

    [Test]
    public async Task Without_the_CA_a_restore_creates_one_and_an_exit_node_follows_once_it_has_its_certificate()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        string key = Path.Combine(fleet.Root, "backup.key"), backup = Path.Combine(fleet.Root, "fleet.backup");
        await fleet.AddAsync(2);
        await fleet.CommandAsync(1, "snapshot", "schedule", "--key", await RunAsync("snapshot", "key", key));
        await fleet.CommandAsync(1, "snapshot", "save", backup);
        await fleet.CrashAsync(1);

        string printed = await RunAsync(
            "snapshot", "restore", backup, "--key", key, "--node", $"n4={fleet.AddressOf(4)}", "--out", fleet.FolderOf(4));
        string certificate = Path.Combine($"{fleet.FolderOf(4)}-ca", "ca.crt");
        Assert.That(printed, Does.Contain("a new CA").And.Contain($"ca.crt with {certificate}"));
        await fleet.GiveRuntimeFolderAsync(4);
        fleet.Start(4);
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(4) is { Leader: "n4", Ready: true }, "n4 leads");
        await fleet.CommandAsync(4, "confirm");

        await fleet.RunOf(2).TerminateAsync();
        File.Copy(certificate, Path.Combine(fleet.FolderOf(2), "ca.crt"), overwrite: true);
        fleet.Start(2);
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(2) is { Ready: true, Leader: "n4" }, "n2 has found the new voter");
    }

    // Refuses the first file, as a server does that is being restarted.
    private static async Task<WebApplication> StartStoreAsync(ConcurrentQueue<string> uploads)
    {
        WebApplication store = StubServer.Build();
        store.Run(context =>
        {
            if (context.Request.Path.Value!.EndsWith(".test", StringComparison.Ordinal))
            {
                return Task.CompletedTask;
            }

            context.Response.StatusCode = uploads.IsEmpty ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status201Created;
            uploads.Enqueue($"{context.Request.Method} {context.Request.Path}");
            return Task.CompletedTask;
        });
        await store.StartAsync();
        return store;
    }

    private static async Task<string> RunAsync(params string[] arguments)
    {
        ProgramResult result = await ProgramRun.RunAsync(arguments);
        result.Require();
        return string.Join('\n', result.Output);
    }
}
