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
                IEnumerable<string> candidates = await Completer.CompleteAsync(root, words, FleetNames.ListAsync);
                await Console.Out.WriteAsync(string.Concat(candidates.Select(candidate => $"{candidate}\n")));
                return 0;
            default:
                return await RunAsync(root, UpCommand.Reorder(OtherWords.Translate(args)));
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
            if (UsageErrors.FindWarning(parsed) is { } warning)
            {
                await Confirmation.ForWarnings(parsed).HandleAsync(warning, CancellationToken.None);
            }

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
            if (parsed.CommandResult.Command.Action == root.Find("serve")?.Action)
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
        ReleasedSpellings.AddTo(root);
        return root;
    }

    private static RootCommand BuildCommands() => new("Run a fleet of VPN servers, and keep its domain pointing at the healthy ones.")
    {
        UpCommand.Build(),
        DemoCommand.Build().With(EmulateCommand.Build()),
        StatusCommand.Build(),
        DashboardCommand.Build(),
        UsersCommand.Build(),
        AnnouncementsCommand.Build(),
        AnnouncementsCommand.BuildReleased(),
        VpnCommand.Build(),
        ServersCommand.Build(),
        CloudsCommand.Build(),
        UpgradeCommand.Build(),
        new Command("node", "Set up, run or recover this machine's node by hand.")
        {
            InitCommand.Build(),
            InstallCommand.Build(),
            JoinCommand.Build(),
            ServeCommand.Build(),
            TakeoverCommand.Build(),
            RecoverCommand.Build(),
            EdgeCommand.Build(),
        }.WithExamples("nexaloak node takeover"),
        DnsCommand.Build().With(CertificateCommand.Build(), CountriesCommand.Build()),
        BanCommand.Build().With(ContainmentCommand.Build().WithDefaultVerb("nexaloak bans containment show", "Show its state.")),
        MeshCommand.Build(),
        DoctorCommand.Build(),
        AlertsCommand.Build(),
        SnapshotCommand.Build(),
        new Command("admin", "Manage API tokens, webhooks and branding, or show the audit log.")
        {
            TokensCommand.Build(),
            WebhooksCommand.Build(),
            BrandingCommand.Build(),
            TokensCommand.BuildAudit(),
        }.WithExamples("nexaloak admin tokens list", "nexaloak admin audit"),
        SecretsCommand.Build(),
        CompletionCommand.Build(),
        HelpCommand.Build(),
        DataPlaneCommand.Build(),
        TestDataPlaneCommand.Build(),
        SiteCommand.Build(),
        BackupKeepCommand.Build(),
    };

    // Only the items of a list get lines of their own.
    private static void Report(string message)
    {
        foreach ((int index, string part) in message.Split("\n  - ").Index())
        {
            WriteError(index == 0 ? $"nexaloak: {part}" : $"  - {part}");
        }
    }

    private static void WriteError(string text) =>
        Console.Error.WriteLine((Journal.HasErrors ? Journal.Prefix(LogLevel.Error) : "") + text.ReplaceLineEndings(" "));
}
