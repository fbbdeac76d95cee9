using Google.Protobuf;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;

namespace NexaLoak.Tests.Orchestrator.Vpn.Keys;

/// <summary>Sets and reads the REALITY key of a fake log, in which it is stored in clear.</summary>
internal sealed class KeyLog(FakeLog log) : IRevisionSecrets, IFleetSecrets
{
    public static Command Set(RealityKey key, bool onlyIfAbsent = false) =>
        new()
        {
            SetRealityKey = new SetRealityKey
            {
                Sealed = ByteString.CopyFromUtf8(key.PrivateKey),
                Fingerprint = key.Fingerprint,
                OnlyIfAbsent = onlyIfAbsent,
            },
        };

    public static Command Seize(string server) =>
        new()
        {
            RemoveNode = new RemoveNode { Name = server, IsSeized = true },
        };

    /// <summary>A template with one REALITY inbound for all users.</summary>
    public static string Template(string privateKey = "${reality}") =>
        $$"""
            { "inbounds": [{
              "tag": "vision", "port": 443, "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
              "streamSettings": { "security": "reality", "realitySettings": {
                "target": "site.test:443", "serverNames": ["site.test"], "shortIds": ["ab"], "privateKey": "{{privateKey}}"
              } }
            }] }
            """;

    public string KeyOn(string server) => Read(RevisionSecrets.On(log.State.View.Fleet, SecretNames.RealityKey, server)) ?? "";

    public IReadOnlyDictionary<string, string> On(string server, FleetData? fleet = null)
    {
        fleet ??= log.State.View.Fleet;
        return RevisionSecrets.Delivered(fleet).ToDictionary(name => name, name => Read(RevisionSecrets.On(fleet, name, server))!);
    }

    public string? Read(string name) => log.State.View.Fleet.Secrets.Secrets.GetValueOrDefault(name)?.Sealed.ToStringUtf8();

    public Task SetAsync(string name, string text, string author, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task ReplaceAsync(FleetData basis, string name, string text, string author, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
