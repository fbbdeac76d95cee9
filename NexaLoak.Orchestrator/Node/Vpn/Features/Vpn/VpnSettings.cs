using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Section <c>vpn</c> of the configuration: this server's VPN service.</summary>
/// <param name="Port">Its TCP port on the node's public address.</param>
internal sealed record VpnSettings(int Port)
{
    /// <summary>Who runs it.</summary>
    public VpnRun Run { get; init; }

    /// <summary>Which program is installed here. The fleet may run another kind: see <see cref="EngineShelf.Kind"/>.</summary>
    public EngineKind Engine { get; init; }

    /// <summary>Path of the program; <c>null</c> to look for it on PATH.</summary>
    public string? Program { get; init; }

    /// <summary>Name of its systemd unit.</summary>
    public string Unit { get; init; } = "";

    /// <summary>Where the unit expects its configuration.</summary>
    public string File { get; init; } = "";

    /// <summary>Whether it is started again when it ends.</summary>
    public bool Restart { get; init; } = true;

    /// <summary>Whether the node opens the ports of the VPN config in this server's firewall.</summary>
    public bool Firewall { get; init; } = true;

    /// <summary>The kind that a config is for.</summary>
    public EngineKind EngineOf(JsonObject root) => EngineKinds.MarkedIn(root) ?? Engine;

    /// <summary>The same for the text of a config.</summary>
    public EngineKind EngineOf(string configuration) => EngineKinds.MarkedIn(configuration) ?? Engine;

    /// <summary>Reads the section.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    public static VpnSettings Read(SettingsSection section)
    {
        EngineKind engine = section.Text("engine", "v2ray") switch
        {
            "v2ray" => EngineKind.V2Ray,
            "xray" => EngineKind.Xray,
            string other => throw section.Error("engine", $"'{other}' is not an engine. Write v2ray or xray."),
        };
        var settings = new VpnSettings(section.Number("port", 1, ushort.MaxValue))
        {
            Engine = engine,
            Run = section.Text("run", "elsewhere") switch
            {
                "elsewhere" => VpnRun.Elsewhere,
                "child" => VpnRun.Child,
                "unit" => VpnRun.Unit,
                string other => throw section.Error("run", $"'{other}' is not a run mode. Write child or unit, or leave the key out."),
            },
            Program = section.Text("program", "").Length > 0 ? section.ExistingFile("program") : null,
            Unit = section.Text("unit", engine is EngineKind.V2Ray ? "v2ray.service" : "xray.service"),
            File = section.Text("file", "").Length > 0
                ? section.PathOf("file")
                : engine is EngineKind.V2Ray ? "/etc/v2ray/config.json" : "/usr/local/etc/xray/config.json",
            Restart = section.Flag("restart", true),
            Firewall = section.Flag("firewall", true),
        };
        section.Close();
        return settings;
    }
}
