using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Emulators.Faults;
using NexaLoak.Orchestrator.Features.Secrets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Secrets;

/// <summary>A node with data starts whatever has become of its token, and its status reports the fault.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class TokenRotationTests
{
    [Test]
    public async Task After_a_rotation_the_token_file_no_longer_matters()
    {
        await using CloudflareEmulator after = await StartCloudAsync();
        await using CloudflareEmulator before = await CloudflareEmulator.StartAsync(
            new() { ZoneName = after.ZoneName, MoreTokens = [after.Token] }, CancellationToken.None);
        using var files = new FleetFiles(before);
        await WhileServingAsync(files, async _ =>
        {
            Assert.That((await SetTokenAsync(files, $"Bearer {after.Token}")).Errors, Has.One.Contains("one API token and nothing else"));
            before.Faults.Add(new FaultRule { Kind = FaultKind.ServerError, Method = "DELETE", Count = null });
            ProgramResult unverified = await SetTokenAsync(files, before.Token);
            Assert.That(unverified.Output, Has.One.Contains("is stored").And.One.StartsWith("Warning: The token could not be verified."));
            before.Faults.Clear();

            // A check that times out on a loaded machine lets the bad token in, so each attempt sets the good one first.
            await Eventually.HoldsAsync(
                async () =>
                {
                    Assert.That((await SetTokenAsync(files, $"\"{after.Token}\"\r\n")).Errors, Is.Empty);
                    return (await SetTokenAsync(files, "bad")).Errors.Any(line => line.Contains("6003", StringComparison.Ordinal));
                },
                "a token that Cloudflare rejects is refused");
            await Eventually.Holds(() => FleetTokenMarker.IsSet(files.Data), "the node notes that the fleet has the token");
        });
        files.Edit(root => root["dns"]!["api"] = after.ApiBaseAddress.ToString());

        foreach (Action<string> change in (Action<string>[])[_ => { }, File.Delete])
        {
            change(TokenFile(files));
            int earlier = after.Journal.Entries.Count;
            await WhileServingAsync(files, async run =>
            {
                await Eventually.Holds(() => after.Journal.Entries.Skip(earlier).Any(entry => entry.Status == 200), "the new token works");
                Assert.That(run.Output, Has.None.Contains(FleetFolder.TokenFile));
            });
        }

        Assert.That(await DoctorIgnoresFileAsync(files), Is.True, "while the node is stopped");
        await WhileServingAsync(files, async _ =>
        {
            string[] remove = ["secrets", "remove", "cloudflare", "--config", files.Config];
            await files.WaitForLeaderAsync();
            ProgramResult removed = await ProgramRun.RunAsync(remove);
            removed.Require();
            Assert.That(removed.Errors, Has.One.Contains("cannot update DNS"), "the only token");
        });
    }

    [Test]
    public async Task A_node_that_cannot_use_Cloudflare_starts_and_reports_why()
    {
        await using CloudflareEmulator cloud = await StartCloudAsync(), other = await StartCloudAsync("example.org");
        using var files = new FleetFiles(cloud);
        await WhileServingAsync(files, _ => Task.CompletedTask);
        files.Edit(root => root["dns"]!["api"] = other.ApiBaseAddress.ToString());
        (Action<string> Change, string Cause)[] faults =
        [
            (_ => { }, "9109"),
            (file => File.WriteAllText(file, ""), "must contain one API token"),
            (File.Delete, "can't be read"),
            (file => File.WriteAllText(file, other.Token), "no zone example.com"),
        ];
        foreach ((Action<string> change, string cause) in faults)
        {
            change(TokenFile(files));
            await WhileServingAsync(files, _ => WaitAsync(
                files.Api, status => Has(status.Domain.Error, cause) && status.Verdict?.Level == "needs-you", $"status says: {cause}"));
        }

        static bool Has(string? text, string part) => text?.Contains(part, StringComparison.Ordinal) is true;
    }

    private static Task<CloudflareEmulator> StartCloudAsync(string zone = "example.com") =>
        CloudflareEmulator.StartAsync(new() { ZoneName = zone }, CancellationToken.None);

    private static string TokenFile(FleetFiles files) => Path.Combine(files.Fleet, "n1", FleetFolder.TokenFile);

    private static async Task WhileServingAsync(FleetFiles files, Func<ProgramRun, Task> test)
    {
        using ProgramRun run = files.Serve();
        await Eventually.HoldsAsync(async () => run.HasExited || await Alone.IsServingAsync(files.Api), "the node starts or exits");
        Assert.That(run.HasExited, Is.False, run.ErrorText);
        await test(run);
        Assert.That(await run.TerminateAsync(), Is.Zero);
    }

    private static async Task WaitAsync(Uri api, Func<NodeStatus, bool> holds, string what)
    {
        using var client = new StatusClient(TimeSpan.FromSeconds(60));
        await Eventually.HoldsAsync(async () => holds(await client.GetAsync(api, CancellationToken.None)), what);
    }

    private static async Task<ProgramResult> SetTokenAsync(FleetFiles files, string text)
    {
        string file = Path.Combine(files.Root, "new.token");
        await File.WriteAllTextAsync(file, text);
        return await ProgramRun.RunAsync("secrets", "set", "cloudflare", "--file", file, "--config", files.Config);
    }

    private static async Task<bool> DoctorIgnoresFileAsync(FleetFiles files) =>
        (await ProgramRun.RunAsync("doctor", "--json", "--config", files.Config)).Output
            .Any(line => line.Contains("The fleet stores the token", StringComparison.Ordinal));
}
