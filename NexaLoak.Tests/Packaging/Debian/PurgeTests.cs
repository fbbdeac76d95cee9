using NexaLoak.Orchestrator.Recovery;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>The purge, with the script's paths and accounts redirected to a temporary directory.</summary>
[Platform("Linux")]
public sealed class PurgeTests
{
    private const string Fleet = "home/.config/nexaloak/fleets/vpn.example.com";

    [Test]
    public async Task It_keeps_recovery_files_and_names_the_remaining_keys()
    {
        using var root = new TempDirectory();
        string[] deleted = ["etc/nexaloak/node.key", "etc/nexaloak/fleet/ca.key", "var/lib/nexaloak/seal.key"];
        string[] kept =
        [
            $"{Fleet}/recovery.pem",
            $"{Fleet}/ca.key",
            $"{Fleet}/n1/node.key",
            $"{Fleet}/1.backup",
            "home/token",
            "my fleet/n1/cloudflare.token",
            "etc/nexaloak/fleet/recovery.pem",
            "var/lib/nexaloak/renamed",
        ];
        Array.ForEach([.. deleted, .. kept], (string file) => Write(root, file, "secret"));
        Write(root, "var/lib/nexaloak/renamed", RecoveryFile.Empty.ToText());
        Write(root, $"{Fleet}/n1/cloudflare.token", "");
        Write(root, "home/.config/nexaloak/profiles/other.json", $$"""{ "fleetDirectory": "{{root.Path}}/my fleet" }""");

        string[] lines = (await PurgeAsync(root)).Split('\n');

        Assert.That(lines.Where(line => line.StartsWith(' ')), Is.EquivalentTo(kept.Select(file => $"  {root.Path}/{file}")));
        Assert.That(kept.Concat(deleted).Where(file => File.Exists($"{root.Path}/{file}")), Is.EqualTo(kept));
    }

    [Test]
    public async Task It_leaves_nothing_of_an_ordinary_server()
    {
        using var root = new TempDirectory();
        Write(root, "var/lib/nexaloak/raft/log", "entries");

        Assert.That(await PurgeAsync(root), Is.Empty);
        Assert.That($"{root.Path}/var/lib/nexaloak", Does.Not.Exist);
    }

    private static void Write(TempDirectory root, string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName($"{root.Path}/{file}")!);
        File.WriteAllText($"{root.Path}/{file}", text);
    }

    private static async Task<string> PurgeAsync(TempDirectory root)
    {
        string script = (await File.ReadAllTextAsync(Path.Combine(DebianPackage.Sources, "debian", "postrm")))
            .Replace("/var/", $"{root.Path}/var/", StringComparison.Ordinal)
            .Replace("/etc/", $"{root.Path}/etc/", StringComparison.Ordinal);
        string accounts = $$"""unset XDG_CONFIG_HOME; getent() { [ $# = 1 ] && echo 'root:x:0:0::{{root.Path}}/home:'; }""";
        return await DebianPackage.RunAsync("sh", "-c", $"{accounts}\n{script}", "postrm", "purge");
    }
}
