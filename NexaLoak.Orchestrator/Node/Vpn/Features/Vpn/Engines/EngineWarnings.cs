namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Extracts the warnings from the output of an engine's config test. A pure function.</summary>
internal static class EngineWarnings
{
    private const string Level = "[Warning] ";

    /// <summary>Each distinct warning, without its time and the name of the Go package that logged it.</summary>
    public static IReadOnlyList<string> In(IEnumerable<string> lines) =>
        [
            .. lines
                .Select(line => line.Split(Level, 2))
                .Where(parts => parts.Length == 2)
                .Select(parts => WithoutPackage(parts[1].Trim()))
                .Distinct(),
        ];

    private static string WithoutPackage(string text) =>
        text.Split(": ", 2) is [var package, var rest] && package.Contains('/') && !package.Contains(' ') ? rest : text;
}
