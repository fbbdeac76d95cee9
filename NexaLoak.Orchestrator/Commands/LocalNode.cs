using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>The node of this machine, as the commands that ask it find it.</summary>
internal static class LocalNode
{
    private const string SystemFolder = PackageLayout.ConfigurationDirectory;

    /// <summary>The option that names its configuration.</summary>
    public static Option<string?> Config { get; } = new("--config")
    {
        Description = $"Configuration of the local node. Default: {FleetFolder.ConfigurationFile} in the current directory "
            + $"or in {SystemFolder}.",
        HelpName = "FILE",
    };

    /// <summary>The option that wants answers for programs.</summary>
    public static Option<bool> Json { get; } = new("--json") { Description = "Print JSON instead of text." };

    private static string[] Places => [Path.GetFullPath(FleetFolder.ConfigurationFile), PackageLayout.ConfigurationFile];

    /// <summary>Its configuration.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    public static NodeConfiguration Read(ParseResult arguments) => NodeConfigurationReader.Read(arguments.GetValue(Config) ?? Find());

    /// <summary>A client for the first of: <c>--config</c>, the environment's node, this machine's node, the fleet profile.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="patience">The timeout of a request; <c>null</c> for the default.</param>
    /// <param name="distrusted">A server of the profile that must not be contacted.</param>
    /// <exception cref="OperatorException">There is no configuration, or it can't be used.</exception>
    public static OperatorClient Connect(ParseResult arguments, TimeSpan? patience = null, string? distrusted = null)
    {
        bool wantsJson = arguments.GetResult(Json) is not null && arguments.GetValue(Json);
        WarningHandler warnings = Confirmation.ForWarnings(arguments);
        if (FindFleet(arguments, distrusted) is { } fleet)
        {
            return new OperatorClient(fleet, patience) { WantsJson = wantsJson, Warnings = warnings };
        }

        return arguments.GetValue(Config) is null && RemoteNode.FromEnvironment() is { } remote
            ? new OperatorClient(remote.Api, remote.Token, patience) { WantsJson = wantsJson, Warnings = warnings }
            : new OperatorClient(Read(arguments).DataDirectory, patience) { WantsJson = wantsJson, Warnings = warnings };
    }

    /// <summary>The fleet of the operator's profile; <c>null</c> if there is none, or if another node takes precedence.</summary>
    /// <exception cref="OperatorException">The profile is invalid or ambiguous.</exception>
    public static RemoteFleet? FindFleet(ParseResult arguments, string? distrusted = null) => FindProfile(arguments) is { } profile
        ? new RemoteFleet(profile.Without(distrusted), arguments.InvocationConfiguration.Error)
        {
            FollowsMoves = distrusted is null,
            Finished = BackupKeepCommand.Start,
        }
        : null;

    /// <summary>Deletes a compromised server from the profile in use, so that no later command is sent to it.</summary>
    /// <returns>Whether the profile had it.</returns>
    public static bool Forget(ParseResult arguments, string? distrusted)
    {
        if (distrusted is null || FindProfile(arguments) is not { } profile || profile.Servers.All(server => server.Name != distrusted))
        {
            return false;
        }

        profile.Without(distrusted).Save();
        return true;
    }

    /// <summary>Asks it something, and prints what it says.</summary>
    /// <exception cref="OperatorException">It refuses, or does not run.</exception>
    public static async Task<int> AskAsync(ParseResult arguments, Func<OperatorClient, Task<string>> ask, TimeSpan? timeout = null)
    {
        using OperatorClient node = Connect(arguments, timeout);
        await arguments.InvocationConfiguration.Output.WriteLineAsync(await ask(node));
        return 0;
    }

    /// <summary>Makes a command print the node's answer to a GET request.</summary>
    public static void SetQuery(this Command command, string path) =>
        command.SetAction((arguments, cancellation) => AskAsync(arguments, node => node.GetAsync(path, cancellation)));

    /// <summary>Makes a command print the node's answer to a POST request without a body.</summary>
    public static void SetPost(this Command command, Func<ParseResult, string> path) =>
        command.SetAction((arguments, cancellation) => AskAsync(arguments, node => node.PostAsync(path(arguments), "", cancellation)));

    /// <summary>Whether the command goes to a node on another machine.</summary>
    public static bool IsRemote(ParseResult arguments) =>
        FindProfile(arguments) is not null
        || (arguments.GetValue(Config) is null && RemoteNode.FromEnvironment() is { Api.IsLoopback: false });

    private static FleetProfile? FindProfile(ParseResult arguments) =>
        arguments.GetValue(Config) is null && RemoteNode.FromEnvironment() is null && !Places.Any(File.Exists) ? FleetProfile.Load() : null;

    private static string Find() => Places.FirstOrDefault(File.Exists) ?? throw new OperatorException(
        FleetProfile.Load() is { Servers: [var server, ..] }
            ? $"This command runs only on a server. Log in, for example with '{server.Target.ToCommand()}', and run it there as root."
            : $"There is no configuration at {string.Join(" or ", Places)}. Run the command as root on a server of the fleet, "
                + "or name a configuration with --config FILE. To create a fleet, run 'nexaloak up'.");
}
