using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.EtherGuard;

/// <summary>The manage API of a real node, whose operator has set the passwords.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class ManageOnNodeTests
{
    [Test]
    [Long]
    public async Task An_operator_opens_it_by_a_super_nodes_file_and_the_log_never_has_a_password()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        string document = Path.Combine(files.Root, "super.yaml");
        await File.WriteAllTextAsync(document, "Passwords:\r\n  ShowState: passwd_showstate\r\n  AddPeer: passwd_addpeer\r\nPasswordInUrl: true\r\n");
        using ProgramRun run = files.Serve();
        await files.WaitForLeaderAsync();
        Assert.That(await AskAsync("super/state?Password=passwd_showstate"), Does.StartWith("400 Password is in the URL"),
            "nothing is switched on yet");

        ProgramResult set = await ProgramRun.RunAsync("mesh", "manage", document, "--config", files.Config);
        Assert.That(set.AllText, Does.StartWith("The manage API is served at /eg_net/eg_api/manage"));
        Assert.That(await AskAsync("super/state?Password=passwd_showstate"), Does.StartWith("""200 {"PeerInfo":{"1":{"Name":"n1",""").And.Contains("99999"));
        Assert.That(
            await AskAsync("peer/add?Password=passwd_addpeer&NodeID=100&Name=Node_100&PubKey=DG%2FLq1bFpE%2F6109emAoO3iaC%2BshgWtdRaGBhW3soiSI%3D"),
            Is.EqualTo("409 The mesh is off. Enable it with 'nexaloak mesh enable'."));
        Assert.That(await run.TerminateAsync(), Is.Zero);
        Assert.That(run.Output.Concat(run.Errors), Has.None.Contains("passwd_"));

        async Task<string> AskAsync(string what)
        {
            string url = new Uri(files.Api, $"eg_net/eg_api/manage/{what}").OriginalString;
            IReadOnlyList<string> said = (await ProgramRun.RunCommandAsync(["curl", "-sS", "-w", "\n%{http_code}", url])).Output;
            return $"{said[^1]} {said[0]}";
        }
    }
}
