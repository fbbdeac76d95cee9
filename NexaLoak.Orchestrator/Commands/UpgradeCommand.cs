using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak upgrade</c>: brings another version to all servers, one after the other.</summary>
internal static class UpgradeCommand
{
    private const string Name = "nexaloak";

    private static readonly Argument<string?> Package = new("FILE.deb")
    {
        Description = "The package to install. To roll back, specify the previous package. Without one, show the upgrade's progress.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Build()
    {
        var finish = new Command(
            "finish",
            "Activate the new version's features, also after a manual upgrade. No rollback is possible afterwards."
        )
        {
            LocalNode.Config, LocalNode.Json,
        };
        finish.WithExamples("nexaloak upgrade finish");
        finish.SetPost(_ => "upgrade/finish");
        var command = new Command(
            "upgrade",
            "Upgrade or roll back all servers, one at a time. A server that stops serving rolls back, and the upgrade stops."
        )
        {
            Package,
            LocalNode.Config,
            LocalNode.Json,
            finish,
        };
        command.WithExamples("nexaloak upgrade nexaloak_0.2.0_amd64.deb", "nexaloak upgrade");
        command.SetAction(RunAsync);
        return command.WithDefaultVerb("nexaloak upgrade show", "Show the upgrade's progress.");
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        if (arguments.GetValue(Package) is not { } file)
        {
            return await LocalNode.AskAsync(arguments, voter => voter.GetAsync("upgrade", cancellationToken));
        }

        if (!File.Exists(file))
        {
            throw new OperatorException($"{file}: there is no such file. Give the path of the package.");
        }

        using var launcher = new ChildLauncher();
        string[] fields = await ReadAsync(launcher, file, cancellationToken);
        string route = V1Url.Of("upgrade", ("version", fields[1]), ("architecture", fields[2]));
        return await LocalNode.AskAsync(arguments, node => node.PostFileAsync(route, file, cancellationToken));
    }

    private static async Task<string[]> ReadAsync(ChildLauncher launcher, string file, CancellationToken cancellationToken)
    {
        ProgramOutcome read = await ProgramOutcome.OfAsync(launcher, ["dpkg-deb", "--showformat=${Package} ${Version} ${Architecture}", "--show", "--", file], cancellationToken);
        string[] fields = read.LastLine.Split(' ');
        return !read.IsSuccess ? throw new OperatorException($"{file} is not a Debian package: {read.LastLine}")
            : fields.Length == 3 && fields[0] == Name ? fields
            : throw new OperatorException($"{file} is the package {fields[0]}, not {Name}.");
    }
}
