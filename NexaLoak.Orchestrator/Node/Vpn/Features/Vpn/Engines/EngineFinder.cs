using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Finds the engine and asks it what it is.</summary>
internal static partial class EngineFinder
{
    // Earlier ones look a name up again after they have judged it, without the rules that later ones have against that.
    private static readonly Version LeastXray = new(26, 5, 3);

    /// <summary>Asks the program that the settings mean. It is asked each time, since an update may have put another version in its place.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    public static async Task<Engine> FindAsync(VpnSettings settings, IProgramRunner launcher, CancellationToken cancellationToken)
    {
        string program = settings.Program ?? OnPath(settings);
        Engine engine = await AskAsync(program, launcher, cancellationToken)
            ?? throw new OperatorException($"{program} does not identify itself as V2Ray or Xray. Correct vpn.program.");
        return engine.Kind != settings.Engine
            ? throw new OperatorException($"{program} is {engine.Name}. Correct vpn.engine or vpn.program.")
            : RequireSupported(engine);
    }

    /// <summary>Asks a program what it is; <c>null</c> if it does not answer as an engine.</summary>
    /// <exception cref="OperatorException">It can't be started, or does not end.</exception>
    public static async Task<Engine?> AskAsync(string program, IProgramRunner launcher, CancellationToken cancellationToken)
    {
        // V2Ray 4 would start to serve if it were asked by "version", the only way that V2Ray 5 knows.
        ProgramOutcome answer = await launcher.RunAsync([program, "-version"], cancellationToken);
        if (!answer.IsSuccess)
        {
            answer = await launcher.RunAsync([program, "version"], cancellationToken);
        }

        // Go's runtime reports this before the engine's own code runs.
        if (answer.Lines.FirstOrDefault(line => line.StartsWith("fatal error: ", StringComparison.Ordinal)) is { } fatal)
        {
            throw new OperatorException($"{program} cannot start: {fatal}. Check the free memory, and the node's environment.");
        }

        return answer.Lines.Select(line => Banner().Match(line)).FirstOrDefault(match => match.Success) is { } banner
            ? Engine.Named(banner.Value, program)
            : null;
    }

    /// <summary>Returns the engine, unless its version is too old.</summary>
    /// <exception cref="OperatorException">It is.</exception>
    public static Engine RequireSupported(Engine engine) => engine.Kind is EngineKind.Xray && engine.Version < LeastXray
        ? throw new OperatorException(
            $"{engine.Name} can't block users' access to the server's private addresses. Upgrade it to {LeastXray} or later.")
        : engine;

    private static string OnPath(VpnSettings settings)
    {
        string name = settings.Engine.ToString().ToLowerInvariant();
        string remedy = settings.Run is VpnRun.Child ? "Run 'nexaloak vpn engine install' on a voter, install it here" : "Install it";
        return (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
            .Append("/usr/local/bin")
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(File.Exists)
                ?? throw new OperatorException($"There is no program {name} on PATH. {remedy}, or set vpn.program to its path.");
    }

    [GeneratedRegex(@"\A(V2Ray|Xray) (\d+\.\d+(?:\.\d+)?)\b")]
    private static partial Regex Banner();
}
