using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>What a process with the data plane's group can use of the node's files.</summary>
[Platform("Linux")]
[SupportedOSPlatform("linux")]
[Parallelizable]
internal sealed class SharedFilesTests
{
    private const uint Group = 64_123;

    private readonly ManualTimeProvider _time = new();
    private TempDirectory _root = null!;
    private SharedFiles _shared = null!;

    private string Node => Path.Combine(_root.Path, "node");

    [SetUp]
    public async Task CreateAsync()
    {
        Prerequisites.Root();
        _root = new TempDirectory();
        _shared = new SharedFiles(_root.Path, new GroupAccess(Group), _time);
        await ProgramRun.CheckAsync(
            "sh",
            "-ec",
            $"""
            cd {_root.Path}; chmod 755 .; install -d -m 750 -g {Group} files; install -d -m 770 -g {Group} sockets
            umask 077; mkdir -p node/engines/1 node/geo; cd node
            echo secret >node.key; echo token >loose; chmod 644 loose; echo own >own.pem; echo data >blob; ln -s $PWD/blob geo/a.dat
            cp /bin/true engines/1/xray
            """
        );
    }

    [TearDown]
    public void Delete() => _root?.Dispose();

    [Test]
    public async Task The_engine_gets_what_its_config_names_and_nothing_else()
    {
        string config = Share();

        Assert.That(
            await RunAsync($"cat $(grep -o '/[^\"]*own.pem' {config} | head -1); {Node}/engines/1/xray; cat {Node}/geo/a.dat"),
            Is.EqualTo("own\ndata\n")
        );
        Assert.That(await RunAsync($"echo line >>{Node}/error.log; touch $(readlink {Node}/in.sock)"), Is.Empty);
        Assert.That(await File.ReadAllTextAsync(config), Does.Contain($"{new FileInfo($"{Node}/in.sock").LinkTarget},0666"));
        foreach (string denied in (string[])["cat node.key", "cat loose", "cat own.pem", "cat vpn.json", "ls", "touch new", "touch blob"])
        {
            Assert.That(await RunAsync($"cd {Node}; {denied}"), Does.Contain("Permission denied"), denied);
        }
    }

    [Test]
    public async Task A_renewed_key_and_a_rotated_log_are_shared_again_until_the_program_stops()
    {
        string config = Share();
        string copy = (await RunAsync($"grep -o '/[^\"]*own.pem' {config} | head -1")).Trim();
        await File.WriteAllTextAsync($"{Node}/own.pem", "renewed");
        File.Delete($"{Node}/error.log");
        File.SetUnixFileMode(Node, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        File.SetLastWriteTimeUtc(config, _time.GetUtcNow().UtcDateTime.AddMinutes(-3));

        new SharedFiles(_root.Path, new GroupAccess(Group), _time).Refresh();

        Assert.That(await RunAsync($"cat {copy}; echo line >>{Node}/error.log"), Is.EqualTo("renewed\n"));
        Assert.That(config, Does.Not.Exist);
        _shared.Withdraw("engine");
        Assert.That(Directory.GetFileSystemEntries(Path.Combine(_root.Path, "files")), Is.Empty);
    }

    [Test]
    public void An_error_names_the_operators_file_instead_of_its_copy() =>
        Assert.That(
            _shared.WithOriginalPaths("engine", $"open {Share()}: no such file"),
            Is.EqualTo($"open {Node}/vpn.json: no such file")
        );

    [Test]
    public async Task A_link_in_place_of_a_log_opens_nothing()
    {
        File.CreateSymbolicLink($"{Node}/error.log", $"{Node}/node.key");

        Share();

        Assert.That(await RunAsync($"cat {Node}/node.key"), Does.Contain("Permission denied"));
    }

    private static async Task<string> RunAsync(string script)
    {
        string[] asGroup = ["setpriv", $"--reuid={Group}", $"--regid={Group}", "--clear-groups", "env", "LC_ALL=C"];
        return (await ProgramRun.RunCommandAsync([.. asGroup, "sh", "-c", $"exec 2>&1; {script}"])).Text;
    }

    // The HTTP path and the header only look like files.
    private string Share()
    {
        string file = Path.Combine(Node, "vpn.json");
        PrivateFile.Replace(
            file,
            $$"""
            {
              "log": { "error": "{{Node}}/error.log" },
              "inbounds": [{
                "listen": "{{Node}}/in.sock,0666",
                "streamSettings": {
                  "wsSettings": { "path": "{{Node}}/node.key", "headers": { "dest": "{{Node}}/node.key" } },
                  "tlsSettings": { "certificates": [{ "certificateFile": "{{Node}}/own.pem", "keyFile": "{{Node}}/own.pem" }] }
                }
              }]
            }
            """
        );
        string[] command = ["/usr/bin/env", $"XRAY_LOCATION_ASSET={Node}/geo", $"{Node}/engines/1/xray", "run", "-c", file];
        return _shared.Share("engine", EngineNeeds.Of(command, file));
    }
}
