using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>The download in the line for a new server, with the real curl.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
internal sealed class PackageDownloadTests
{
    [Test]
    public async Task The_line_downloads_the_package_only_from_its_voter_and_only_with_its_token()
    {
        Prerequisites.Program("curl");
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        using var package = new MemoryStream("package"u8.ToArray());
        string hash = await fleet.ServicesOf(0).GetRequiredService<PackageShelf>().TakeInAsync(package, CancellationToken.None);
        await File.WriteAllTextAsync(
            Path.Combine(Directory.CreateDirectory(Path.Combine(fleet.Files.Data, "upgrade")).FullName, "installed"),
            hash
        );

        ApiReply offer = await fleet.Connect().V2Async("POST", "join-tokens", "{}");

        string[] steps = ((string)offer.Json["command"]!).Split(" && ");
        string download = steps.Single(step => step.StartsWith("curl ", StringComparison.Ordinal));
        Assert.That(steps[^1], Is.EqualTo($"nexaloak node join {offer.Json["token"]}"));
        Assert.That(
            (await RunAsync(Regex.Replace(download, @"sha256//\S+", $"sha256//{new string('A', 43)}="))).ErrorText,
            Does.Contain("pinned")
        );
        Assert.That((await RunAsync($"{download}0")).ErrorText, Does.Contain("404"));
        Assert.That((await RunAsync($"{download[..download.LastIndexOf('/')]}/healthz")).ErrorText, Does.Contain("404"));
        Assert.That((await RunAsync($"{download} && cat nexaloak.deb && echo")).Output, Is.EqualTo(["package"]));

        Task<ProgramResult> RunAsync(string command) =>
            ProgramRun.RunCommandAsync(["env", "-C", fleet.Files.Root, "no_proxy=*", "sh", "-c", command]);
    }
}
