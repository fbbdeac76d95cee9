using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Tests.Orchestrator.Xray.Profiles;

/// <summary>The entries of a fleet with independent paths: three inbounds on port 443, a TCP reserve and a UDP reserve.</summary>
internal static class DefaultEntries
{
    public const string Name = "vpn.example.com";

    /// <summary>Those of each server, then those by name.</summary>
    public static ClientServer[] Of(int servers)
    {
        ClientServer[][] own = [.. Enumerable.Range(1, servers).Select(At)];
        return [.. own.SelectMany(entries => entries), .. NameEntries.For(own, [Name])];
    }

    private static ClientServer[] At(int number)
    {
        var tls = new ClientServer
        {
            Title = $"n{number}-tls",
            Location = $"Server {number}",
            Protocol = "vless",
            Host = $"203.0.113.{number}",
            Port = 443,
            Id = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
            Flow = "xtls-rprx-vision",
            Security = "tls",
            ServerName = Name,
        };
        ClientServer vision = tls with
        {
            Title = $"n{number}-vision",
            Security = "reality",
            PublicKey = "jNXHt1yRo0vDuchQlIP6Z0ZvjT3KtzVI-T4E7RoLJS0",
            MinClientVersion = new Version(26, 3, 27),
        };
        return
        [
            vision,
            vision with
            {
                Title = $"n{number}-xhttp",
                Network = "xhttp",
                Flow = "",
            },
            tls,
            tls with
            {
                Title = $"n{number}-tcp",
                Port = 8443,
                ServerName = "other.example.net",
                IsReserve = true,
            },
            tls with
            {
                Title = $"n{number}-udp",
                Protocol = "hysteria",
                Network = "hysteria",
                Alpn = ["h3"],
                Flow = "",
                IsReserve = true,
            },
        ];
    }
}
