using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Explains the failed test of a config.</summary>
internal static class EngineRejection
{
    /// <summary>The engine's reason as a sentence, without the secrets of the config in <paramref name="file"/>.</summary>
    public static string Describe(Engine engine, ProgramOutcome test, string file)
    {
        // The engines name each function that an error has passed, outermost first.
        string[] parts = ConfigFile
            .HideSecrets(test.LastLine, file)
            .Replace(file, "the configuration", StringComparison.Ordinal)
            .Split(" > ");
        return $"{engine.Name} rejected the configuration: {string.Join(": ", parts.Length > 1 ? parts[1..] : parts).TrimEnd('.')}.";
    }
}
