using System.CommandLine;
using System.Diagnostics;
using System.Net;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.ControlChannel.Joining;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak node install</c>: puts a node's files where the Debian package expects them, and starts the node.</summary>
internal static class InstallCommand
{
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private static readonly Argument<string> Source = new("DIR")
    {
        Description = "This server's directory, as 'nexaloak node init' or 'nexaloak backup restore' wrote it. "
            + $"Its files are copied to {PackageLayout.ConfigurationDirectory}, and its data to {PackageLayout.DataDirectory}.",
    };

    public static Command Build()
    {
        var command = new Command(
            "install",
            "Install and start a node from 'node init' or 'backup restore'. Run it on a server that has the Debian package."
        )
        {
            Source,
        };
        command.WithExamples("nexaloak node install n1");
        command.SetAction(RunAsync);
        return command;
    }

    /// <summary>The shell commands that install a node from the operator's machine, indented as part of a numbered step.</summary>
    public static string Steps(string directory, string name, IPAddress address)
    {
        bool isPlain = directory.All(letter => char.IsLetterOrDigit(letter) || letter is '/' or '.' or '-' or '_');
        string quoted = isPlain ? directory : $"'{directory.Replace("'", @"'\''", StringComparison.Ordinal)}'";
        string rename = Path.GetFileName(directory) == name ? "" : name;
        return $"       scp -r {quoted} root@{address}:{rename}\n       ssh root@{address} 'nexaloak node install {name} && rm -r {name}'";
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string source = arguments.GetRequiredValue(Source);
        if (!File.Exists(source) && !File.Exists(Path.Combine(source, FleetFolder.ConfigurationFile)))
        {
            throw new OperatorException(
                $"There is no {FleetFolder.ConfigurationFile} in '{source}'. Name the directory of one server, such as fleet/n1.");
        }

        NodeConfiguration node = NodeConfigurationReader.Read(source);
        if (node.File == PackageLayout.ConfigurationFile)
        {
            throw new OperatorException($"{node.File} is already installed. 'nexaloak doctor' shows what is left to do.");
        }

        using var launcher = new ChildLauncher();
        NodeUnit unit = await NodeUnit.FindAsync(launcher, cancellationToken) ?? throw new OperatorException(
            $"This machine has no systemd with {NodeUnit.Name}. Install the Debian package, or run "
                + $"'nexaloak node serve --config {node.File}'.");
        var files = new ServerFiles(PackageLayout.ConfigurationDirectory, launcher, unit);
        await files.RequireUnusedAsync(PackageLayout.DataDirectory, cancellationToken);
        NodeDirectory.Copy(node.File, node.DataDirectory, PackageLayout.ConfigurationDirectory, PackageLayout.DataDirectory);
        await files.SetOwnerAsync([PackageLayout.ConfigurationDirectory, PackageLayout.DataDirectory], cancellationToken);
        await unit.StartAsync(cancellationToken);
        if (node.Members.Count == 1)
        {
            // The operator's next command needs a leader. One of several founders has none until the others are installed.
            await WaitForLeaderAsync(cancellationToken);
        }

        arguments.InvocationConfiguration.Output.WriteLine(
            $"{node.Self.Name} is running, with its configuration in {PackageLayout.ConfigurationDirectory} "
            + $"and its data in {PackageLayout.DataDirectory}. 'nexaloak status' shows what to do next.");
        return 0;
    }

    private static async Task WaitForLeaderAsync(CancellationToken cancellationToken)
    {
        const string Remedy = "The files are in place: see 'nexaloak doctor' and 'journalctl -u nexaloak'.";
        using var client = new StatusClient(ElectionTimeout, OperatorSocket.PathIn(PackageLayout.DataDirectory));
        long started = Stopwatch.GetTimestamp();
        try
        {
            while (await client.GetAsync(new Uri("http://operator/"), cancellationToken) is not { Picture.Fresh: true })
            {
                if (Stopwatch.GetElapsedTime(started) > ElectionTimeout)
                {
                    throw new OperatorException($"The node has started, but has not become the leader. {Remedy}");
                }

                await Task.Delay(PollInterval, cancellationToken);
            }
        }
        catch (IOException error)
        {
            throw new OperatorException($"The node has started, but does not answer. {Remedy}", error);
        }
    }
}
