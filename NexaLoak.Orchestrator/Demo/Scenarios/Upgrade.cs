using System.Runtime.InteropServices;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>
/// All servers come to another build, one after the other, while the domain always has servers that serve. A fleet of this version does it by itself, from one command; servers
/// of an older build are brought to this one by an operator, and can do afterwards what they could not before.
/// </summary>
internal sealed class Upgrade : IScenario
{
    /// <summary>Its name on the command line.</summary>
    public const string ScenarioName = "upgrade";

    private const string DpkgDeb = "/usr/bin/dpkg-deb";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(3);

    /// <inheritdoc/>
    public string Name => ScenarioName;

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        using var watch = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        int fewest = context.Fleet.Servers.Count;
        Task watching = context.Fleet.Board.WaitAsync(
            () =>
            {
                fewest = Math.Min(fewest, context.Fleet.Board.Dns.Count);
                return false;
            },
            Deadline,
            watch.Token);
        await (context.From is null ? ByCommandAsync(context, cancellationToken) : ByHandAsync(context, cancellationToken));
        await watch.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (fewest < context.Fleet.Servers.Count - 2)
        {
            throw new DemoException($"DNS answered only {fewest} addresses for a while.");
        }

        context.Fleet.Report(new NoteEvent(FormattableString.Invariant($"DNS answered at least {fewest} addresses throughout")));
    }

    private static async Task ByCommandAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        if (!File.Exists(DpkgDeb))
        {
            context.Fleet.Report(new NoteEvent("dpkg-deb is not installed here, and without it there is no package to upgrade with"));
            return;
        }

        DemoServer leader = await context.LeaderAsync(cancellationToken);
        string folder = Path.Combine(Path.GetDirectoryName(leader.Configuration)!, "next");
        OwnProgram.CopyTo(Path.Combine(folder, "program"));
        var installer = new SystemInstaller(() => context.Fleet.Alive, OwnProgram.In(Path.Combine(folder, "program")));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task installing = installer.RunAsync(stop.Token);
        string package = await PackAsync(folder, cancellationToken);
        await ScenarioContext.CommandAsync(cancellationToken, "upgrade", package, "--config", leader.Configuration);
        await context.ExpectAsync(
            () => installer.Installed.Count == context.Fleet.Servers.Count && context.Reports(FindingCodes.UpgradeUnfinished),
            Deadline, $"only {string.Join(", ", installer.Installed)} have the new version", cancellationToken);
        await stop.CancelAsync();
        await installing;
        DemoServer asked = await context.LeaderAsync(cancellationToken);
        await ScenarioContext.CommandAsync(cancellationToken, "upgrade", "finish", "--config", asked.Configuration);
        await context.HealthyAsync(Deadline, cancellationToken);
        context.Fleet.Report(new NoteEvent($"the new version was installed on {string.Join(", ", installer.Installed)}, in this order"));
    }

    private static async Task ByHandAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer last = await context.LeaderAsync(cancellationToken);
        foreach (DemoServer server in context.Fleet.Servers.OrderBy(server => server == last))
        {
            ReleasedConfiguration.Complete(server);
            await server.ReplaceAsync(OwnProgram.Command);
            context.Fleet.Board.SetNode(server.Name, null);
            await context.ExpectAsync(
                () => context.Fleet.Board.Nodes.GetValueOrDefault(server.Name) is { Ready: true }, Deadline, $"{server.Name} is not back", cancellationToken);
            await context.HealthyAsync(Deadline, cancellationToken);
        }

        // A fleet of version 0893640 activates the new command kinds by itself; a later one asks for this command.
        if (context.Reports(FindingCodes.UpgradeUnfinished))
        {
            await ScenarioContext.CommandAsync(cancellationToken, "upgrade", "finish", "--config", last.Configuration);
        }

        await Join.LetJoinAsync(context, cancellationToken);
    }

    // The demo's installer goes by the request alone, so that the package may be as good as empty.
    private static async Task<string> PackAsync(string folder, CancellationToken cancellationToken)
    {
        string tree = Path.Combine(folder, "package");
        Directory.CreateDirectory(Path.Combine(tree, "DEBIAN"));
        await File.WriteAllTextAsync(
            Path.Combine(tree, "DEBIAN", "control"),
            $"Package: nexaloak\nVersion: 99\nArchitecture: {(RuntimeInformation.ProcessArchitecture is Architecture.X64 ? "amd64" : "arm64")}\nMaintainer: demo\nDescription: demo\n",
            cancellationToken);
        string file = Path.Combine(folder, "next.deb");
        using var launcher = new ChildLauncher();
        ProgramOutcome built = await ProgramOutcome.OfAsync(launcher, [DpkgDeb, "--build", tree, file], cancellationToken);
        return built.IsSuccess ? file : throw new DemoException($"dpkg-deb failed: {built.LastLine}");
    }
}
