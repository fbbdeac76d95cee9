using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using System.Text;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up;
using NexaLoak.Orchestrator.Up.Panels;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Orchestrator.Up.Stages;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak up</c>: turns empty servers into a working fleet, or adds them to one.</summary>
internal static class UpCommand
{
    private const int MaxServers = 50;
    private const int NoConsent = 2;
    private const string Terms = "https://letsencrypt.org/repository/";

    private static readonly Argument<SshTarget[]> Servers = new("SERVER")
    {
        Description =
            $"Up to {MaxServers} Debian or Ubuntu servers, each as [USER@]HOST[:PORT]. USER is root or may use sudo. "
            + $"{SshTarget.LocalHost} is this machine, without SSH.",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = ParseServers,
    };

    private static readonly Option<string> Domain = CheckedOption.Domain(
        "--domain",
        "The name that users connect to, in a zone at Cloudflare, such as vpn.example.com."
    );

    private static readonly Option<string?> TokenFile = FileOption(
        "--token-file",
        $"File with a Cloudflare API token (Zone:Read and DNS:Edit). By default {PreflightCheck.TokenVariable}, or a prompt."
    );

    private static readonly Option<string?> Restore = new("--restore")
    {
        Description =
            "Rebuild a lost fleet on these servers from a backup, or from the newest in a directory. Without FILE, use the newest "
            + "that this machine keeps. A backup has the domain and the token.",
        HelpName = "FILE",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string[]> RecoveryFiles = new("--recovery-file")
    {
        Description = "The fleet's recovery file or a backup key, if this machine lacks them. May be repeated.",
        HelpName = "FILE",
    };

    private static readonly Option<string?> Package = FileOption(
        "--package",
        "The Debian package for the servers. By default the one that is installed on this machine."
    );

    private static readonly Option<string?> Engine = FileOption(
        "--engine-file",
        $"Xray or V2Ray: the zip of a release, or the program. By default the first server downloads Xray {TestedXray.Version}."
    );

    private static readonly Option<bool> AllowV2Ray = new("--allow-v2ray")
    {
        Description = "If Xray can't be downloaded, use the distribution's V2Ray, which has no REALITY.",
    };

    private static readonly Option<string?> Address = new("--address")
    {
        Description =
            "The public IPv4 address of a server behind NAT, also a changed one. "
            + $"With several servers, that of {SshTarget.LocalHost}.",
        HelpName = "IP",
    };

    private static readonly Option<int?> VpnPort = new("--vpn-port")
    {
        Description = $"The TCP port of a new fleet's VPN and subscriptions. By default {FleetPorts.Vpn}.",
        HelpName = "PORT",
    };

    private static readonly Option<bool> ReplacePanel = new(PanelPlan.Option)
    {
        Description = "Replace 3x-ui or Marzban on the first server without asking. The fleet keeps its users, config and links.",
    };

    private static readonly Option<bool> Force = new("--force") { Description = "Replace the panel even if the checks report losses." };

    private static readonly Option<bool> NoPortCheck = new("--no-port-check") { Description = "Do not test the ports of new servers." };

    private static readonly Option<string?> Identity = FileOption("--identity", "The SSH private key. By default as for ssh.");

    private static readonly Option<string> Preset = new Option<string>("--preset")
    {
        Description = "The first VPN config. By default reality, or tls with V2Ray.",
    }.AcceptOnlyFromAmong("reality", "tls");

    private static readonly Option<string?> User = new("--user")
    {
        Description = $"The first VPN user. By default {FirstUser.DefaultName}.",
        HelpName = "NAME",
    };

    private static readonly Option<string?> Observe = new("--observe")
    {
        Description = $"Detect blocks in these countries, such as IR or IR,RU. {ObserverOffer.Disclosure}",
        HelpName = "COUNTRY",
    };

    private static readonly Option<string?> Out = new("--out")
    {
        Description = "The directory for the fleet's CA. By default ~/.config/nexaloak/fleets/DOMAIN.",
        HelpName = "DIR",
    };

    private static readonly Option<bool> Agree = new("--agree") { Description = $"Accept Let's Encrypt's terms: {Terms}" };

    private static readonly Option<bool> AcceptNewHostKeys = new("--accept-new-host-keys")
    {
        Description = "Trust unknown SSH host keys without asking. A changed key is still refused.",
    };

    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Run the checks, print the plan, and change nothing." };

    static UpCommand()
    {
        User.Validators.Add(static result =>
            CheckedOption.Require(result, UserCommands.IsName, $"is not a user name. Use 1 to {UserCommands.NameLength} characters.")
        );
        Address.Validators.Add(static result =>
            CheckedOption.Require(result, FleetRules.IsAddress, "is not an IPv4 address, such as 203.0.113.7.")
        );
        Engine.Aliases.Add("--engine");
        VpnPort.Validators.Add(static result =>
            CheckedOption.Require(
                result,
                typed =>
                    ushort.TryParse(typed, out ushort port)
                    && (int)port is not (0 or FleetPorts.Raft or FleetPorts.Fleet or FleetPorts.Api),
                $"is not a free port. Use 1 to 65535, except for {FleetPorts.Raft}, {FleetPorts.Fleet} and {FleetPorts.Api}."
            )
        );
        Observe.Validators.Add(static result =>
            CheckedOption.Require(result, typed => ObserverOffer.ConfigFor(typed) is not null, "is not a country code, such as IR.")
        );
        Out.Validators.Add(static result => CheckedOption.Require(result, typed => typed.Length > 0, "is not a directory name."));
        Engine.Validators.Add(static result =>
            CheckedOption.Require(
                result,
                file => !File.Exists(file) || new FileInfo(file).Length <= EngineBuild.MaxBytes,
                $"has more than {EngineBuild.MaxBytes >> 20} MiB. Check that it is an engine."
            )
        );
    }

    public static Command Build()
    {
        var command = new Command(
            "up",
            "Create a fleet over SSH, on empty servers or in place of a panel, or add servers. Run it again to resume."
        )
        {
            Servers,
            Domain,
            TokenFile,
            Agree,
            Restore,
            RecoveryFiles,
            DryRun,
            ReplacePanel,
            Force,
            VpnPort,
            User,
            Preset,
            Observe,
            Engine,
            AllowV2Ray,
            Package,
            Address,
            NoPortCheck,
            Identity,
            AcceptNewHostKeys,
            Out,
        };
        command.Validators.Add(static result =>
        {
            if (result.GetResult(Domain) is null && result.GetResult(Restore) is null)
            {
                result.AddError($"Option '{Domain.Name}' is required.");
            }
        });
        command.SetAction(RunAsync);
        return command.WithExamples(
            "nexaloak up root@203.0.113.1 root@203.0.113.2 root@203.0.113.3 --domain vpn.example.com",
            "nexaloak up localhost --domain vpn.example.com",
            "nexaloak up root@203.0.113.5 --domain panel.example.com --replace-panel",
            "nexaloak up admin@203.0.113.4:2222 --domain vpn.example.com --dry-run",
            "nexaloak up root@203.0.113.7 --restore",
            "nexaloak up root@203.0.113.7 --restore fleet.backup --recovery-file recovery.pem"
        );
    }

    /// <summary>Moves <c>--restore</c> behind the servers if one follows it, which would otherwise be read as the file.</summary>
    public static string[] Reorder(string[] args)
    {
        int index = args is ["up", ..] ? Array.IndexOf(args, "--restore") : -1;
        return
            index > 0
            && args.ElementAtOrDefault(index + 1) is { } next
            && !Path.Exists(next)
            && !next.EndsWith(".backup", StringComparison.Ordinal)
            && !next.Contains('/')
            && (next.Contains('@') || next == SshTarget.LocalHost || FleetRules.IsAddress(next.Split(':')[0]))
            ? [.. args[..index], .. args[(index + 1)..], args[index]]
            : args;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        DirectoryInfo? scratch = null;
        try
        {
            scratch = Directory.CreateTempSubdirectory("nexaloak-up-");
            return await SetUpAsync(arguments, scratch.FullName, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"A file on this machine can't be used: {error.Message} Check its permissions and the disk, and run the command again.",
                error
            );
        }
        finally
        {
            scratch?.Delete(recursive: true);
        }
    }

    private static async Task<int> SetUpAsync(ParseResult arguments, string scratch, CancellationToken cancellationToken)
    {
        var progress = new UpProgress(arguments.InvocationConfiguration.Output);
        UpRequest request = await ReadRequestAsync(arguments, progress, cancellationToken) with { Scratch = scratch };
        using var exclusive = new UpLock(FleetProfile.ConfigDirectory);
        using var connections = new FleetConnections(progress);
        UpPlan plan = await new PreflightCheck(connections, progress).RunAsync(request, cancellationToken);
        if (arguments.GetValue(DryRun))
        {
            string verdict = plan.Panel is { Content.Review.Losses.Count: > 0 } ? "The checks report losses" : "All checks passed";
            progress.Line($"{verdict}, and nothing was changed. Without --dry-run, the command would:");
            progress.Line(string.Join('\n', plan.Describe().Select(change => $"  - {change}")));
            return 0;
        }

        if (plan.Panel is { Content.Review: var review } panel)
        {
            await RequireConsentAsync(panel, needsForce: review.Losses.Count > 0 && !arguments.GetValue(Force), request, cancellationToken);
        }

        if (plan.NeedsCertificate && !arguments.GetValue(Agree) && !await AskConsentAsync(cancellationToken))
        {
            arguments.InvocationConfiguration.Error.WriteLine(
                $"nexaloak: The certificate requires that you accept Let's Encrypt's terms, {Terms}. Add --agree if you do."
            );
            return NoConsent;
        }

        exclusive.Require();
        await new FleetSetUp(plan, connections, progress).RunAsync(cancellationToken);
        return 0;
    }

    private static async Task<UpRequest> ReadRequestAsync(ParseResult arguments, UpProgress progress, CancellationToken cancellationToken)
    {
        IEnumerable<SshTarget> targets = arguments
            .GetRequiredValue(Servers)
            .Select(target =>
                target with
                {
                    IdentityFile = arguments.GetValue(Identity),
                    AcceptNewHostKey = arguments.GetValue(AcceptNewHostKeys),
                }
            );
        if (arguments.GetValue(Address) is not null && targets.Count() > 1 && !targets.Any(target => target.IsLocal))
        {
            throw OperatorException.Invalid(
                $"--address is for {SshTarget.LocalHost} or a single server. Name several servers by their public addresses."
            );
        }

        if (arguments.GetValue(AllowV2Ray) && arguments.GetValue(Preset) == "reality")
        {
            throw OperatorException.Invalid("V2Ray can't run the preset reality. Leave out --allow-v2ray or --preset.");
        }

        string domain = CheckedOption.ReadDomain(arguments.CommandResult, Domain);
        var keys = RecoveryFile.Read(arguments.GetValue(RecoveryFiles) ?? []);
        (string File, OpenedBackup Backup)? chosen = arguments.GetResult(Restore) is null
            ? null
            : ChooseBackup(arguments, domain, keys, progress);
        OpenedBackup? backup = chosen?.Backup;
        return new UpRequest([.. targets], backup is null ? domain : RestoreCheck.NameOf(backup, domain))
        {
            Keys = keys,
            Backup = backup,
            BackupDirectory = chosen is null ? "." : Path.GetDirectoryName(Path.GetFullPath(chosen.Value.File))!,
            ReplacesPanel = arguments.GetValue(ReplacePanel),
            IsDryRun = arguments.GetValue(DryRun),
            VpnPort = arguments.GetValue(VpnPort),
            Token =
                arguments.GetValue(TokenFile) is { } file
                    ? new CloudflareToken(await TextInput.ReadAsync(file, "the token", cancellationToken), file)
                : Environment.GetEnvironmentVariable(PreflightCheck.TokenVariable) is { Length: > 0 } token
                    ? new CloudflareToken(token, PreflightCheck.TokenVariable)
                : backup?.Secret(SecretNames.Cloudflare) is { } saved
                    ? new CloudflareToken(Encoding.UTF8.GetString(saved), "the backup (name a newer one with --token-file)")
                : null,
            Package = arguments.GetValue(Package) is { } package ? Path.GetFullPath(package) : null,
            Engine = arguments.GetValue(Engine),
            AllowsV2Ray = arguments.GetValue(AllowV2Ray),
            Address = arguments.GetValue(Address) is { } address ? IPAddress.Parse(address) : null,
            SkipsPortCheck = arguments.GetValue(NoPortCheck),
            Preset = arguments.GetValue(Preset),
            Observe = arguments.GetValue(Observe),
            User = arguments.GetValue(User),
            Directory = arguments.GetValue(Out),
        };
    }

    private static (string, OpenedBackup) ChooseBackup(ParseResult arguments, string domain, RecoveryFile keys, UpProgress progress)
    {
        // With a file and its key, it does not matter which of several fleets this machine administers.
        string? path = arguments.GetValue(Restore);
        string? named = arguments.GetValue(Out);
        bool needsProfile = named is null && (path is null || keys.BackupKeys is []);
        FleetProfile? profile = FleetProfile.Load(domain)
            ?? (
                needsProfile ? FleetProfile.Load()
                : FleetProfile.ListNames() is [var only] ? FleetProfile.Load(only)
                : null
            );
        string?[] directories = [named, profile?.FleetDirectory, profile?.SeparateBackupDirectory];
        keys = keys.BackupKeys is [] ? ReadSavedKeys(named ?? profile?.FleetDirectory) : keys;
        return new RestoreChoice([.. directories.OfType<string>()], keys, progress, TimeProvider.System).Open(path);
    }

    private static RecoveryFile ReadSavedKeys(string? directory) =>
        directory is not null && RecoveryFile.In(directory) is { BackupKeys: [_, ..] } keys
            ? keys
            : throw new OperatorException(
                $"No key for the backup was found. With --recovery-file, name your copy of {RecoveryFile.Name}, "
                    + "or the key from 'nexaloak backup key'."
            );

    private static async Task RequireConsentAsync(PanelPlan panel, bool needsForce, UpRequest request, CancellationToken cancellationToken)
    {
        if (request.ReplacesPanel && !needsForce)
        {
            return;
        }

        string subject = $"{panel.Service.Kind} on {panel.Server.Host}{(needsForce ? ", with the losses above" : "")}";
        if (Console.IsInputRedirected)
        {
            throw new OperatorException(
                $"Nothing was changed. To replace {subject}, use {PanelPlan.Option}{(needsForce ? " --force" : "")}."
            );
        }

        await Confirmation.AskAsync($"Replace {subject}? Its customers are offline for a few seconds.", cancellationToken);
    }

    private static async Task<bool> AskConsentAsync(CancellationToken cancellationToken)
    {
        if (Console.IsInputRedirected)
        {
            return false;
        }

        Console.Error.Write($"Do you accept Let's Encrypt's terms, {Terms}? [y/N] ");
        return (await Console.In.ReadLineAsync(cancellationToken))?.Trim().ToLowerInvariant() is "y" or "yes";
    }

    private static Option<string?> FileOption(string name, string description)
    {
        var option = new Option<string?>(name) { Description = description, HelpName = "FILE" };
        option.Validators.Add(static result => CheckedOption.Require(result, File.Exists, "is not a file. Check the path."));
        return option;
    }

    private static SshTarget[]? ParseServers(ArgumentResult result)
    {
        try
        {
            SshTarget[] targets = [.. result.Tokens.Select(token => Parse(token.Value))];
            if (targets.CountBy(target => target).FirstOrDefault(pair => pair.Value > 1).Key is { } repeated)
            {
                result.AddError($"{repeated} is named twice. Name each server once.");
            }
            else if (targets.Length > MaxServers)
            {
                result.AddError($"{targets.Length} servers are too many for one run. Name up to {MaxServers}, and add the others later.");
            }

            return targets;
        }
        catch (OperatorException error)
        {
            result.AddError(error.Message);
            return null;
        }

        static SshTarget Parse(string word) =>
            word.StartsWith('-') ? throw new OperatorException($"'{word}' is not an option of nexaloak up") : SshTarget.Parse(word);
    }
}
