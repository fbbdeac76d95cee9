using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Sealing;
using Raft.Transport.Grpc.Security;
using Command = System.CommandLine.Command;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak backup</c> and <c>nexaloak servers confirm</c>: backups of the fleet, and their restore.</summary>
internal static class SnapshotCommand
{
    private const string DefaultKey = "backup.key";

    private static readonly Argument<string> Backup = new("FILE") { Description = "The backup file." };
    private static readonly Argument<string> KeyFile = new("FILE")
    {
        Description = "File for the private key that decrypts backups. It must not exist.",
    };
    private static readonly Option<string?> Key = new("--key")
    {
        Description = "The recovery file, or a key from 'nexaloak backup key'. By default backup.key, or the fleet's recovery file.",
        HelpName = "FILE",
    };
    private static readonly Option<string> Out = new("--out")
    {
        Description = "Output directory. It must be new or empty.",
        HelpName = "DIR",
        Required = true,
    };
    private static readonly Option<string> Node = new("--node")
    {
        Description = "Name and public IPv4 address of the new server.",
        HelpName = "NAME=IP",
        Required = true,
    };
    private static readonly Argument<string?> Name = new("SERVER")
    {
        Description = "The server's name. The default is all restored servers.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> TokenFile = new("--token-file")
    {
        Description = "File with the current Cloudflare API token. Needed when the backup has none, or one that was revoked.",
        HelpName = "FILE",
    };

    public static Command Build()
    {
        var key = new Command("key", "Create the backup key, and print its public key. Run it on your own machine.") { KeyFile };
        key.WithExamples("nexaloak backup key backup.key");
        key.SetAction(arguments =>
        {
            string file = Path.GetFullPath(arguments.GetRequiredValue(KeyFile));
            arguments.InvocationConfiguration.Output.WriteLine(
                Guard(file, () =>
                    File.Exists(file)
                        ? throw new OperatorException(
                            $"{file} already exists, and may be the key to your backups. Specify another file."
                        )
                        : BackupFile.MakeKey(file)
                )
            );
            arguments.InvocationConfiguration.Error.Write(AddToRecoveryFile(file));
            return 0;
        });
        var save = new Command("save", "Save a backup of the current state. It overwrites an existing file only if that is a backup.")
        {
            Backup,
            LocalNode.Config,
        };
        save.WithExamples("nexaloak backup save fleet.backup");
        save.SetAction(SaveAsync);
        var inspect = new Command("inspect", "Show what a backup contains.") { Backup, Key, LocalNode.Json };
        inspect.WithExamples("nexaloak backup inspect fleet.backup --key backup.key");
        inspect.SetAction(Inspect);
        var restore = new Command(
            "restore", "Restore a backup into the files of a new server, for a manual setup. See also 'nexaloak up --restore'.")
        {
            Backup, Key, AuthorityOption.Option, Node, Out, TokenFile,
        };
        restore.WithExamples("nexaloak backup restore fleet.backup --key backup.key --authority fleet --node n9=203.0.113.9 --out n9");
        restore.SetAction(RestoreAsync);
        return new Command("backup", "Back up the fleet, or restore a backup.")
        {
            key, BackupScheduleCommand.Build(), save, inspect, restore, RecoverySavedCommand.Build(),
        }.WithExamples(
            "nexaloak backup key backup.key",
            "nexaloak backup save fleet.backup"
        );
    }

    public static Command BuildConfirm()
    {
        var command = new Command("confirm", "Confirm that servers restored from a backup are still yours.")
        {
            Name,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak servers confirm", "nexaloak servers confirm n4");
        command.Calls(() => BackupOperations.ConfirmServers, arguments => new ServerConfirmationRequest(arguments.GetValue(Name)));
        return command;
    }

    private static async Task<int> SaveAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string file = Path.GetFullPath(arguments.GetRequiredValue(Backup));
        if (!Guard(file, () => BackupFile.MayReplace(file)))
        {
            throw new OperatorException($"{file} exists and is not a backup, so it is not overwritten. Name another file.");
        }

        using var node = LocalNode.Connect(arguments);
        await BackupDownload.RunAsync(
            node,
            (backup, _) => Guard(file, () => { PrivateFile.Replace(file, backup); return file; }),
            LocalNode.IsRemote(arguments) && !BackupDownload.IsOnServer,
            warning => arguments.InvocationConfiguration.Error.WriteLine($"nexaloak: {warning}"),
            cancellationToken);
        arguments.InvocationConfiguration.Output.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"Saved {file} ({ByteSize.Describe((ulong)new FileInfo(file).Length)}). Only the backup key can decrypt it."
            )
        );
        return 0;
    }

    private static int Inspect(ParseResult arguments)
    {
        var opened = OpenedBackup.Read(arguments.GetRequiredValue(Backup), ReadKeys(arguments), Key.Name);
        (FleetBackup backup, FleetData fleet) = (opened.Content, opened.Fleet);
        string[] voters = [.. fleet.Nodes.Values.Where(fleet.Membership.Votes).Select(node => node.Name)];
        arguments.InvocationConfiguration.Output.WriteLine(arguments.GetValue(LocalNode.Json)
            ? new JsonObject
            {
                ["cluster"] = backup.Cluster, ["time"] = DateTimeOffset.FromUnixTimeMilliseconds(backup.TimeUnixMs), ["node"] = backup.Node, ["version"] = backup.Version, ["index"] = backup.State.AppliedIndex,
                ["servers"] = new JsonArray([.. fleet.Nodes.Keys.Select(name => (JsonNode)name)]), ["voters"] = new JsonArray([.. voters.Select(name => (JsonNode)name)]),
                ["users"] = fleet.Users.Users.Count, ["secrets"] = new JsonArray([.. fleet.Secrets.Secrets.Keys.Select(name => (JsonNode)name)]),
                ["geoFiles"] = new JsonArray([.. fleet.Vpn.Inputs.Files.Select(file => (JsonNode)file.Name)]),
            }.ToJsonString()
            : string.Create(
                CultureInfo.InvariantCulture,
                $"Fleet {backup.Cluster}, {Words.Moment(backup.TimeUnixMs)}, made by {backup.Node} with version {backup.Version}\n{fleet.Nodes.Count} servers: {Words.List([.. fleet.Nodes.Keys])}; {Words.List(voters)} voted\n{fleet.Users.Users.Count} users; {fleet.Secrets.Secrets.Count} secrets")
                + $"\n{GeoAdvice.MissingFromBackup(fleet)}".TrimEnd());
        return 0;
    }

    private static async Task<int> RestoreAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string[] parts = arguments.GetRequiredValue(Node).Split('=', StringSplitOptions.TrimEntries);
        if (parts is not [var name, var address] || !FleetRules.IsName(name) || !FleetRules.IsAddress(address))
        {
            throw new OperatorException($"'{arguments.GetValue(Node)}' for --node is not a name and an address, such as n9=203.0.113.9.");
        }

        string folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(arguments.GetRequiredValue(Out)));
        if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
        {
            throw new OperatorException($"{folder} already exists and is not empty. Specify a new directory with --out.");
        }

        RecoveryFile keys = ReadKeys(arguments);
        var backup = OpenedBackup.Read(arguments.GetRequiredValue(Backup), keys, Key.Name);
        string? token = arguments.GetValue(TokenFile) is { } file ? await InitCommand.ReadTokenAsync(file, cancellationToken) : null;
        string directory = AuthorityOption.Read(arguments);
        List<string> steps = [];
        if (!SavedAuthority.IsIn(directory) && arguments.GetResult(AuthorityOption.Option) is not { Implicit: false })
        {
            directory = $"{folder}-ca";
            Guard(directory, () => { SavedAuthority.Provide(directory, backup.Content.Cluster, keys.Authority); return 0; });
            string origin = keys.Authority?.Cluster == backup.Content.Cluster ? "the recovery file's CA" : "a new CA";
            steps.Add($"Keep {directory} safe: no ca.key was found, so it contains {origin}.");
        }

        using ClusterCertificateAuthority authority = SavedAuthority.Load(directory);
        FleetData fleet = await new RestoredNode(backup, authority, name, IPAddress.Parse(address)) { Token = token }.WriteAsync(folder);
        if (token is null && !fleet.Secrets.Secrets.ContainsKey(SecretNames.Cloudflare))
        {
            steps.Add($"Put a Cloudflare API token into {Path.Combine(folder, FleetFolder.TokenFile)}: the backup has none.");
        }

        steps.Add("With the Debian package on the server, install the directory:\n"
            + $"{InstallCommand.Steps(folder, name, IPAddress.Parse(address))}\n"
            + $"     Without the package, run in that directory: nexaloak node serve --config {FleetFolder.ConfigurationFile}");
        steps.Add(fleet.Engine.Distributes(fleet.Engine.Name)
            ? $"Nobody is served until {name} has the engine, which the backup lacks. {EngineText.HowToInstall(fleet.Engine.Name)}"
            : $"Install the VPN engine on {name}, if it has none.");
        if (GeoAdvice.MissingFromBackup(fleet) is { } missing)
        {
            steps.Add($"{missing} Nobody is served until you {GeoAdvice.Supply}");
        }

        steps.Add($"Once {name} serves, delete {folder} here: it contains the fleet's secrets.");
        steps.AddRange(RestoreAdvice.Of(backup, directory, [.. fleet.Membership.Unconfirmed], CommandKinds.AwaitsFinish(fleet)));
        arguments.InvocationConfiguration.Output.WriteLine(
            $"{folder} contains {name}, restored from {backup.Title}. All former voters are locked out.\nNext:\n"
                + string.Join('\n', steps.Select((step, index) => $"  {index + 1}. {step}")));
        return 0;
    }

    private static RecoveryFile ReadKeys(ParseResult arguments) => RecoveryFile.Read(
        arguments.GetValue(Key)
            ?? (!File.Exists(DefaultKey) && FleetProfile.Load()?.FleetDirectory is { } directory
                ? Path.Combine(directory, RecoveryFile.Name)
                : DefaultKey));

    // Without the new key, the recovery file would not open the backups that are encrypted for it.
    private static string AddToRecoveryFile(string key)
    {
        try
        {
            if (FleetProfile.Load()?.FleetDirectory is not { } directory)
            {
                return "";
            }

            Guard(directory, () => { RecoveryFile.Read(key).AddTo(directory); return 0; });
            return $"The key was added to {Path.Combine(directory, RecoveryFile.Name)}. Replace your copies of that file.\n";
        }
        catch (OperatorException error)
        {
            return $"The key was not added to a recovery file, so keep it with that file. {error.Message}\n";
        }
    }

    private static T Guard<T>(string file, Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"{file} can't be written: {error.Message} Name another file, or correct the permissions.", error);
        }
    }
}
