using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>What a VPN app does with a subscription if its user chooses nothing.</summary>
/// <param name="Name">Its name in reports.</param>
/// <param name="UserAgent">That of the real app.</param>
/// <param name="Core">The program that runs its config.</param>
internal sealed record App(string Name, string UserAgent, string Core)
{
    private const string ConfigFile = "profile.json";

    public static readonly App Xray = new("Xray", "Happ/4.2.1/ios CFNetwork/3860 Darwin/25.0.0", "xray")
    {
        Choose = served => JsonElement.Parse(served)[0].GetRawText(),
    };

    public static readonly App SingBox = new("sing-box", "SFA/1.13.2 (600; sing-box 1.13.2; language en_US)", "sing-box");

    public static readonly App Mihomo = new("mihomo", "ClashMetaForAndroid/2.11.20.Meta", "mihomo");

    public static readonly App VisionLink = Link("plain Vision link", PlainLink.Vision);

    /// <summary>The apps that get a profile, one for each core.</summary>
    public static readonly App[] WithProfiles = [Xray, SingBox, Mihomo];

    /// <summary>What it appends to the subscription's URL.</summary>
    public string UrlSuffix { get; private init; } = "";

    /// <summary>Takes the core's config from the response.</summary>
    public Func<string, string> Choose { get; private init; } = served => served;

    /// <summary>Xray with nothing but the first REALITY link that has a parameter.</summary>
    public static App Link(string name, string parameter) =>
        new(name, Xray.UserAgent, Xray.Core)
        {
            UrlSuffix = "/links",
            Choose = links => PlainLink.ConfigFor(PlainLink.In(links, parameter).First()),
        };

    /// <summary>Xray with a Vision link that leads to one address.</summary>
    public static App VisionLinkTo(string address) =>
        VisionLink with
        {
            Choose = links => PlainLink.ConfigFor(new UriBuilder(PlainLink.In(links, PlainLink.Vision).First()) { Host = address }.Uri),
        };

    /// <summary>Starts the core with these environment variables, and waits until it takes traffic.</summary>
    /// <returns>The config's SOCKS port; <c>null</c> if traffic goes through a TUN device.</returns>
    public async Task<int?> StartAsync(VirtualHost host, string config, string[] variables)
    {
        await File.WriteAllTextAsync(host.PathOf(ConfigFile), config);
        await host.StartAsync("core", [.. variables, .. (this == Mihomo ? ClashTunnel.Command : $"{Core} run -c").Split(' '), ConfigFile]);
        if (this == Mihomo)
        {
            await ClashTunnel.OpenAsync(host);
        }

        int? port = (int?)JsonNode.Parse(config)!["inbounds"]?.AsArray().FirstOrDefault(one => $"{one!["protocol"]}" == "socks")?["port"];

        // Without its routes, a TUN device would be bypassed, and a page would load all the same.
        string isReady = port is null ? "ip route get 192.0.2.1 | grep table" : $"ss -Hltn sport = {port} | grep .";
        await host.SucceedsAsync(() => host.RunAsync("sh", "-c", isReady), $"{Name} has started");
        return port;
    }

    public override string ToString() => Name;
}
