using System.Reflection;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up;

/// <summary>The bash scripts that <c>nexaloak up</c> runs on servers.</summary>
internal static class ServerScripts
{
    private const string EndOfSharedFunctions = "# 'nexaloak up' uses the functions above";

    private static readonly string Functions = ReadFunctions();

    /// <summary>Prints a server's facts, and changes nothing.</summary>
    public static string Inspect { get; } = Read(typeof(ServerScripts).Assembly, "inspect.sh");

    /// <summary>A script that calls a function of <c>steps.sh</c>.</summary>
    public static string Call(IEnumerable<string> words) => $"{Functions}\n{Command(words)}\n";

    /// <summary>A script that calls a function of <c>ports.sh</c>.</summary>
    public static string Ports(IEnumerable<string> words) => $"{Read(typeof(ServerScripts).Assembly, "ports.sh")}\n{Command(words)}\n";

    /// <summary>A script that calls a function of <c>panel.sh</c>.</summary>
    public static string Panel(IEnumerable<string> words) => $"{Read(typeof(ServerScripts).Assembly, "panel.sh")}\n{Command(words)}\n";

    /// <summary>A command line in which each word stays one word.</summary>
    public static string Command(IEnumerable<string> words) => string.Join(' ', words.Select(SshSession.Quote));

    private static string ReadFunctions()
    {
        string provisioning = Read(typeof(CloudDocument).Assembly, "set-up");
        return provisioning[..provisioning.IndexOf(EndOfSharedFunctions, StringComparison.Ordinal)]
            + Read(typeof(ServerScripts).Assembly, "steps.sh");
    }

    private static string Read(Assembly assembly, string name)
    {
        using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
