using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Writes the configuration of a unit, which may run as another user: who can read the file now can read what takes its place.</summary>
internal sealed partial class UnitFile(VpnSettings settings, ChildLauncher launcher, ILogger<UnitHost> logger)
{
    // Not named .json: some units read all such files of a folder.
    private readonly string _original = $"{settings.File}.original";

    /// <summary>Puts a configuration in the place of the last one, in one step.</summary>
    /// <exception cref="OperatorException">The file can't get the owner and mode of the last one.</exception>
    public async Task ReplaceAsync(Action<Stream> configuration, CancellationToken cancellationToken)
    {
        if (File.Exists(settings.File) && !File.Exists(_original))
        {
            await KeepOriginalAsync(cancellationToken);
        }

        await WriteAsync(settings.File, configuration, cancellationToken);
    }

    // What the operator wrote himself, before the fleet had a document, may be nowhere else.
    private async Task KeepOriginalAsync(CancellationToken cancellationToken)
    {
        var present = EngineConfiguration.In(settings.File);
        if (!present.WithoutUsers.Contains(GuardedConfiguration.Blocked, StringComparison.Ordinal))
        {
            await WriteAsync(_original, present.WriteTo, cancellationToken);
            LogKept(settings.Unit, _original);
        }
    }

    private async Task WriteAsync(string file, Action<Stream> write, CancellationToken cancellationToken)
    {
        using AtomicFile draft = AtomicFile.For(file);
        write(draft.Content);
        if (File.Exists(settings.File))
        {
            foreach (string program in (string[])["chown", "chmod"])
            {
                ProgramOutcome outcome = await ProgramOutcome.OfAsync(launcher, [program, $"--reference={settings.File}", "--", draft.DraftPath], cancellationToken);
                if (!outcome.IsSuccess)
                {
                    throw new OperatorException($"{file} can't be written: {outcome.LastLine} Run nexaloak as root.");
                }
            }
        }

        draft.Commit(file);
    }

    [LoggerMessage(LogLevel.Information, "{Unit} now uses the fleet's configuration. Its previous configuration is saved in {File}.")]
    private partial void LogKept(string unit, string file);
}
