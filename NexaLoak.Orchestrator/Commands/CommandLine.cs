using System.CommandLine;
using System.CommandLine.Help;
using NexaLoak.Orchestrator.Commands.Completion;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.P2prc;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>The command line as a whole: which commands there are, and how errors end.</summary>
internal static class CommandLine
{
    private const int Failed = 1;
    private const int Misused = 2;

    /// <summary>Runs one command. Errors are one line on the standard error stream.</summary>
    /// <returns>0 when all went well, 1 after a failure, 2 when the command line itself is wrong or lacks a consent.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        RootCommand root = Build();
        switch (args)
        {
            case []:
                await RunAsync(root, ["--help"]);
                return Misused;
            case [Completer.Request, .. var words]:
                await Console.Out.WriteAsync(string.Concat(Completer.Complete(root, words).Select(candidate => $"{candidate}\n")));
                return 0;
            default:
                return await RunAsync(root, OtherWords.Translate(args));
        }
    }

    /// <summary>Runs one command of a tree that is already built.</summary>
    public static async Task<int> RunAsync(Command root, string[] args)
    {
        ParseResult parsed = TypedArguments.Parse(root, args);
        if (UsageErrors.Find(parsed) is { } mistake)
        {
            Report(mistake);
            return Misused;
        }

        try
        {
            // Each command ends by its own rules when it is told to stop.
            return await parsed.InvokeAsync(
                new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
        }
        catch (OperatorException error)
        {
            Report(error.Message);
        }
#pragma warning disable CA1031 // The last resort: whatever else goes wrong is named in one line too.
        catch (Exception error)
#pragma warning restore CA1031
        {
            // Only a node's log gets the stack trace. It comes first, because 'nexaloak doctor' shows the last error line.
            if (parsed.CommandResult.Command is { Name: "serve" } serve && serve.Parents.All(parent => parent is RootCommand))
            {
                WriteError(error.ToString());
            }

            Report($"unexpected {error.GetType().Name}: {error.Message} Please report this as a defect.");
        }

        return Failed;
    }

    /// <summary>Builds the tree of all commands.</summary>
    public static RootCommand Build()
    {
        RootCommand root = BuildCommands();
        root.Options.OfType<HelpOption>().Single().Action = new HelpPage();
        return root;
    }

    private static RootCommand BuildCommands() => new("Run a fleet of VPN servers, and keep its domain pointing at the healthy ones.")
    {
        UpCommand.Build(),
        InitCommand.Build(),
        InstallCommand.Build(),
        ServeCommand.Build(),
        DataPlaneCommand.Build(),
        TestDataPlaneCommand.Build(),
        SiteCommand.Build(),
        JoinTokenCommand.Build(),
        JoinCommand.Build(),
        AdmitCommand.Build(),
        LeaveCommands.BuildDrain(),
        LeaveCommands.BuildUndrain(),
        LeaveCommands.BuildRemove(),
        CloudsCommand.Build(),
        RentCommands.BuildProvision(),
        RentCommands.BuildReplace(),
        RentCommands.BuildScale(),
        ContainmentCommand.Build(),
        CountriesCommand.Build(),
        BanCommand.Build(),
        ProbeCommand.Build(),
        SecretsCommand.Build(),
        UpgradeCommand.Build(),
        StatusCommand.Build(),
        DashboardCommand.Build(),
        LogsCommand.Build(),
        AlertsCommand.Build(),
        AnnounceCommand.Build(),
        BrandingCommand.Build(),
        TokensCommand.Build(),
        TokensCommand.BuildAudit(),
        DoctorCommand.Build(),
        VpnCommand.Build(),
        UsersCommand.Build(),
        WebhooksCommand.Build(),
        TrafficCommand.Build(),
        SpeedCommand.Build(),
        AddressCommand.Build(),
        EntryCommand.Build(),
        EdgeCommand.Build(),
        RelayCommand.Build(),
        MeshCommand.Build(),
        CertificateCommand.Build(),
        DnsCommand.Build(),
        SnapshotCommand.Build(),
        SnapshotCommand.BuildConfirm(),
        TakeoverCommand.Build(),
        RecoverCommand.Build(),
        RejoinCommand.Build(),
        DemoCommand.Build(),
        EmulateCommand.Build(),
        HelpCommand.Build(),
        CompletionCommand.Build(),
    };

    private static void Report(string message) => WriteError($"nexaloak: {message}");

    private static void WriteError(string text) =>
        Console.Error.WriteLine((Journal.HasErrors ? Journal.Prefix(LogLevel.Error) : "") + text.ReplaceLineEndings(" "));
}
