using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Finds the files that an engine needs, in its command and its config.</summary>
internal static class EngineNeeds
{
    private const string DirectorySuffix = "_LOCATION_ASSET";

    /// <param name="command">The engine's command, which may begin with <c>env</c> and variables.</param>
    /// <param name="file">Its config.</param>
    public static ProgramFiles Of(IReadOnlyList<string> command, string file)
    {
        string configuration = ConfigFile.Read(file);
        JsonObject root = UserLists.Read(configuration);
        ILookup<string, string> paths = PathsIn(root, "").ToLookup(one => one.Key, one => one.Path, StringComparer.OrdinalIgnoreCase);
        string[] own = [.. paths["listen"].Select(socket => Listener.Parse(socket).Text), .. paths["dsSettings"]];
        string[] site = SiteSettings.In(configuration) is { } settings ? [settings.TlsSocket, settings.HttpSocket] : [];
        return new ProgramFiles(file)
        {
            Readable = [.. ProgramsAndData(command, root), .. paths["dir"]],
            Copied = [.. At("certificateFile", "keyFile")],
            Logs = [.. At("access", "error", "masterKeyLog").Where(log => !log.StartsWith("/dev/", StringComparison.Ordinal))],
            OwnSockets = [.. own.Distinct()],
            PeerSockets = site,
            OutsideSockets = [.. At("dest", "target", "address", "redirect").Except([.. own, .. site])],
        };

        IEnumerable<string> At(params string[] keys) => keys.SelectMany(key => paths[key]).Distinct();
    }

    /// <summary>The same for a test of the config. The running engine has the sockets, and a test creates none.</summary>
    public static ProgramFiles OfTest(IReadOnlyList<string> command, string file) => Of(command, file) with { OwnSockets = [] };

    // Only these keys count, because an HTTP path looks like a file too. A header may have any name.
    private static IEnumerable<(string Key, string Path)> PathsIn(JsonNode? node, string key) =>
        node switch
        {
            JsonObject fields when !key.Equals("headers", StringComparison.OrdinalIgnoreCase) => fields.SelectMany(field =>
                PathsIn(field.Value, (key, field.Key) is ("dsSettings", "path") ? key : field.Key)
            ),
            JsonArray items => items.SelectMany(item => PathsIn(item, key)),
            JsonValue value when value.TryGetValue(out string? text) && text.StartsWith('/') => [(key, text)],
            _ => [],
        };

    private static IEnumerable<string> ProgramsAndData(IReadOnlyList<string> command, JsonObject root)
    {
        string[] variables = [.. command.Where(word => word.Contains("_LOCATION_", StringComparison.Ordinal))];
        string program = command.Except(["/usr/bin/env", .. variables]).First();
        string?[] directories =
        [
            Path.GetDirectoryName(program),
            .. variables.Select(variable => variable.Split('=', 2)[^1]),
            .. GeoNames.ConfiguredIn(root),
            Environment.GetEnvironmentVariable($"XRAY{DirectorySuffix}"),
            Environment.GetEnvironmentVariable($"V2RAY{DirectorySuffix}"),
        ];
        IEnumerable<string> data =
            from directory in directories.Distinct()
            where Directory.Exists(directory)
            from path in Directory.GetFiles(directory)
            where path.EndsWith(".dat", StringComparison.Ordinal) || Path.GetFileName(path) == "v2ctl"
            select Path.GetFullPath(path);
        return data.Prepend(program).SelectMany(WithTarget);
    }

    private static string[] WithTarget(string path) =>
        File.Exists(path) && File.ResolveLinkTarget(path, returnFinalTarget: true) is { } target ? [path, target.FullName] : [path];
}
