using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>The node of this machine, as the commands that ask it find it.</summary>
internal static class LocalNode
{
    private const string SystemFolder = PackageLayout.ConfigurationDirectory;

    /// <summary>The option that names its configuration.</summary>
    public static Option<string?> Config { get; } = new("--config")
    {
        Description = $"Configuration of this machine's node, by default {FleetFolder.ConfigurationFile} in this folder or in {SystemFolder}.",
        HelpName = "FILE",
    };

    /// <summary>The option that wants answers for programs.</summary>
    public static Option<bool> Json { get; } = new("--json") { Description = "Print the answer as JSON instead of text." };

    /// <summary>Its configuration.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    public static NodeConfiguration Read(ParseResult arguments) => NodeConfigurationReader.Read(arguments.GetValue(Config) ?? Find());

    /// <summary>The way to it for commands that change something: to another node where the environment names one and a token, else to this machine's.</summary>
    /// <exception cref="OperatorException">There is no configuration, or it can't be used.</exception>
    public static OperatorClient Connect(ParseResult arguments, TimeSpan? patience = null)
    {
        bool wantsJson = arguments.GetResult(Json) is not null && arguments.GetValue(Json);
        return arguments.GetValue(Config) is null && RemoteNode.FromEnvironment() is { } remote
            ? new OperatorClient(remote.Api, remote.Token, patience) { WantsJson = wantsJson }
            : new OperatorClient(Read(arguments).DataDirectory, patience) { WantsJson = wantsJson };
    }

    /// <summary>Asks it something, and prints what it says.</summary>
    /// <exception cref="OperatorException">It refuses, or does not run.</exception>
    public static async Task<int> AskAsync(ParseResult arguments, Func<OperatorClient, Task<string>> ask)
    {
        using OperatorClient node = Connect(arguments);
        await arguments.InvocationConfiguration.Output.WriteLineAsync(await ask(node));
        return 0;
    }

    private static string Find()
    {
        string[] places = [Path.GetFullPath(FleetFolder.ConfigurationFile), Path.Combine(SystemFolder, FleetFolder.ConfigurationFile)];
        return places.FirstOrDefault(File.Exists) ?? throw new OperatorException(
            $"There is no configuration at {string.Join(" or ", places)}. Run the command as root on a server of the fleet, "
            + "or say which node to ask, with --config FILE.");
    }
}
