using System.Net.Security;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Presets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>A voter that has lost its runtime directory, and finds no majority.</summary>
[Parallelizable]
[Long]
public sealed class RebootTests
{
    [Test]
    public async Task It_serves_with_the_certificate_from_its_own_log()
    {
        await using VpnFleet fleet = await VpnFleet.StartAsync();
        SiteCertificate.Write(fleet.Files.Root);
        string site = Path.Combine(fleet.Files.Root, "site");
        File.WriteAllLines($"{site}.pem", [File.ReadAllText($"{site}.crt"), File.ReadAllText($"{site}.key")]);
        await Eventually.HoldsAsync(
            async () => (await fleet.RunAsync(1, "secrets", "set", "domain-tls", "--file", $"{site}.pem")).ExitCode == 0, "it is set");
        JsonObject document = JsonNode.Parse(ExampleDocument.Text)!.AsObject();
        document["inbounds"]![0]!["listen"] = "${address}";
        await fleet.SetAsync(1, document);
        await Eventually.Holds(
            () => fleet.Nodes[0].Output.Any(line => line.Contains("Applied version 1", StringComparison.Ordinal)), "n1 serves");

        await Task.WhenAll(fleet.Nodes.Select(node => node.TerminateAsync()));
        JsonNode inbound = JsonNode.Parse(File.ReadAllText(Path.Combine(fleet.DataOf(1), "vpn.json")))!["inbounds"]![0]!;
        File.Delete((string)inbound["streamSettings"]!["tlsSettings"]!["certificates"]![0]!["keyFile"]!);
        fleet.Restart(1);

        await Eventually.HoldsAsync(() => CompletesHandshakeAsync(fleet), "n1 serves alone");
    }

    private static async Task<bool> CompletesHandshakeAsync(VpnFleet fleet)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(fleet.DoorOf(1));
            await using var tls = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, SiteCertificate.IsSame);
            await tls.AuthenticateAsClientAsync(SiteCertificate.Domain);
            return true;
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            return false;
        }
    }
}
