using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>On a phone, a Clash profile has no TUN device. The app gives one to the running core, and exempts the core's sockets.</summary>
internal static class ClashTunnel
{
    public const string Controller = "127.0.0.1:9090";

    private const string User = "65534";
    private const string Capabilities = "+net_admin,+net_raw,+dac_override";

    private const string Settings = $$"""
        { "tun": { "enable": true, "stack": "system", "auto-route": true, "auto-detect-interface": false, "dns-hijack": ["any:53"],
                   "exclude-uid": [{{User}}] } }
        """;

    public const string Command =
        $"setpriv --reuid {User} --inh-caps {Capabilities} --ambient-caps {Capabilities} mihomo -d /run -ext-ctl {Controller} -f";

    public static async Task OpenAsync(VirtualHost host)
    {
        // The API answers before the profile is applied, which would remove the device again.
        await host.SucceedsAsync(() => host.RunAsync("grep", "-i", "initial compatible provider", "core.log"), "mihomo has its profile");
        await host.SucceedsAsync(
            () => host.RunAsync("curl", "-fsS", "-X", "PATCH", "--data", Settings, $"http://{Controller}/configs"),
            "mihomo takes a TUN device"
        );
    }
}
