using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>A config's sealed values and geo files, through the command line and a real engine.</summary>
[Slow]
[Long]
[Parallelizable]
internal sealed class RevisionInputTests : VpnNodeTests
{
    private const string Password = "the-upstream-password";

    [Test]
    public async Task The_engine_gets_both_and_an_edit_needs_neither_again()
    {
        using ProgramRun node = await ServeAsync();
        JsonObject config = V2Ray.Document();
        config
            .Items("outbounds")
            .Add(
                JsonNode.Parse(
                    $$"""
                    { "tag": "up", "protocol": "trojan",
                      "settings": { "servers": [{ "address": "127.0.0.1", "port": 9, "password": "{{Password}}" }] } }
                    """
                )
            );
        config["routing"] = JsonNode.Parse("""{ "rules": [{ "type": "field", "domain": ["ext:own.dat:x"], "outboundTag": "up" }] }""");
        Assert.That((await RunAsync("vpn", "set", Write(config))).ErrorText, Does.Contain("own.dat, which is missing"));

        // The list X, with the domain a.test.
        string geo = Path.Combine(Files.Root, "own.dat");
        await File.WriteAllBytesAsync(geo, [0x0a, 15, 0x0a, 1, (byte)'X', 0x12, 10, 0x08, 2, 0x12, 6, .. "a.test"u8]);
        string printed = (await SetAsync(Write(config))).Text;
        Assert.That(printed, Does.Contain("Geo file own.dat").And.Contain("Sealed: 1 private value"));
        await Eventually.HoldsAsync(IsServingAsync, "the engine starts with the geo file");

        File.Delete(geo);
        string template = (await RunAsync("vpn", "show", "--operator")).Require();
        JsonObject edited = JsonNode.Parse(template)!.AsObject();
        edited["log"]!["loglevel"] = "error";
        Assert.That((await SetAsync(Write(edited))).Text, Does.Contain("Geo file own.dat").And.Contain("Sealed: 1 private value"));

        printed += template + (await RunAsync("vpn", "show")).Require() + (await RunAsync("audit", "--json")).Require();
        Assert.That(printed + node.Text + node.ErrorText, Does.Not.Contain(Password));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(Files.Fleet, "n1", "data", "vpn.json")), Does.Contain(Password));
    }
}
