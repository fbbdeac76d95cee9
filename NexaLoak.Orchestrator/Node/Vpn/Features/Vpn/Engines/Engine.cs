using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>A program that serves a VPN, and how this version of it wants to be called.</summary>
/// <param name="Program">Its path.</param>
/// <param name="Kind">What it is.</param>
/// <param name="Version">Which version of it.</param>
internal sealed record Engine(string Program, EngineKind Kind, Version Version)
{
    // What the engines need besides, and how they learn where that is when it does not lie beside them.
    private static readonly (string Variable, string File)[] Companions =
        [("V2RAY_LOCATION_ASSET", "geoip.dat"), ("V2RAY_LOCATION_TOOL", "v2ctl"), ("XRAY_LOCATION_ASSET", "geoip.dat")];

    /// <summary>Where it was installed, when that is somewhere else; else empty.</summary>
    public string Home { get; init; } = "";

    /// <summary>The directory with all of its geo files, if the VPN config carries any; else empty.</summary>
    public string Assets { get; init; } = "";

    /// <summary>The variable that names the directory of its geo files.</summary>
    public string AssetVariable => $"{Kind.ToString().ToUpperInvariant()}_LOCATION_ASSET";

    /// <summary>Where it looks for geo files by itself, in that order.</summary>
    public IEnumerable<string> AssetFolders =>
    [
        Environment.GetEnvironmentVariable(AssetVariable) ?? (Home.Length > 0 ? Home : Path.GetDirectoryName(Program)!),
        .. ((string[])["/usr/local/share", "/usr/share", "/opt/share"]).Select(share => $"{share}/{Kind.ToString().ToLowerInvariant()}"),
    ];

    /// <summary>For people: "V2Ray 4.34.0".</summary>
    public string Name => $"{Kind} {Version}";

    private bool HasCommands => Kind is EngineKind.Xray || Version.Major >= 5;

    /// <summary>The engine that a name such as "Xray 26.7.28" stands for; <c>null</c> if the name is not valid.</summary>
    public static Engine? Named(string name, string program) =>
        EngineKinds.In(name) is { } kind && name.Split(' ') is [_, var digits] && Version.TryParse(digits, out Version? version)
            ? new Engine(program, kind, version)
            : null;

    /// <summary>The command that serves by a configuration file.</summary>
    public IReadOnlyList<string> Run(string file) => WithHome(HasCommands ? [Program, "run", "-c", file] : [Program, "-config", file]);

    /// <summary>The command that says whether a configuration file can be used, with its exit code.</summary>
    public IReadOnlyList<string> Test(string file) => WithHome(
        Kind is EngineKind.Xray ? [Program, "run", "-test", "-c", file]
        : HasCommands ? [Program, "test", "-c", file]
        : [Program, "-test", "-config", file]);

    private IReadOnlyList<string> WithHome(IReadOnlyList<string> command) => Home.Length + Assets.Length == 0 ? command :
    [
        "/usr/bin/env",
        .. Companions.Where(_ => Home.Length > 0)
            .Where(one => Environment.GetEnvironmentVariable(one.Variable) is null && File.Exists(Path.Combine(Home, one.File)))
            .Select(one => $"{one.Variable}={Home}"),
        .. Assets.Length > 0 ? [$"{AssetVariable}={Assets}"] : (string[])[],
        .. command,
    ];
}
