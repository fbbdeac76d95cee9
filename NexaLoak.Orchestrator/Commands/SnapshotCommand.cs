using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using Command = System.CommandLine.Command;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak snapshot</c> and <c>nexaloak confirm</c>: backups of the fleet, and what to do with one when all voters are lost.</summary>
internal static class SnapshotCommand
{
    private static readonly Argument<string> Backup = new("FILE") { Description = "The backup." };
    private static readonly Argument<string> KeyFile = new("FILE") { Description = "Where to write the key that opens backups. It must not exist." };
    private static readonly Option<string> Key = new("--key") { Description = "The file that 'nexaloak snapshot key' wrote.", HelpName = "FILE", DefaultValueFactory = _ => "backup.key" };
    private static readonly Option<string> PublicKey = new("--key") { Description = "What 'nexaloak snapshot key' printed.", HelpName = "KEY", Required = true };
    private static readonly Option<int> EveryHours = new("--every-hours") { Description = "Hours between two backups.", HelpName = "N", DefaultValueFactory = _ => 24 };
    private static readonly Option<int> Keep = new("--keep") { Description = "How many each server keeps.", HelpName = "N", DefaultValueFactory = _ => 14 };
    private static readonly Option<string?> Upload = new("--upload") { Description = "Where the leader puts each as well, by HTTP PUT: a folder of a WebDAV server, for example.", HelpName = "URL" };
    private static readonly Option<string> Authority = new("--authority") { Description = "Folder with ca.crt and ca.key, as 'nexaloak init' wrote them.", HelpName = "DIR", DefaultValueFactory = _ => "." };
    private static readonly Option<string> Out = new("--out") { Description = "Folder to write; it must be new or empty.", HelpName = "DIR", Required = true };
    private static readonly Option<string> Node = new("--node") { Description = "The server that the fleet goes on with: a name and its public IPv4 address.", HelpName = "NAME=IP", Required = true };
    private static readonly Argument<string?> Name = new("NAME") { Description = "One server. Without a name all are meant.", Arity = ArgumentArity.ZeroOrOne };

    private static readonly Option<string?> TokenFile = new("--token-file")
    {
        Description = "File with the current Cloudflare API token. Needed when the backup has none, or one that was revoked.",
        HelpName = "FILE",
    };

    public static Command Build()
    {
        var key = new Command("key", "Make the key that opens backups, on your own machine, and print what the fleet needs to know of it.") { KeyFile };
        key.SetAction(async (arguments, _) =>
        {
            string file = Path.GetFullPath(arguments.GetRequiredValue(KeyFile));
            await arguments.InvocationConfiguration.Output.WriteLineAsync(Guard(file, () => File.Exists(file) ? throw new OperatorException($"{file} is there already, and opens backups that you may need.") : BackupFile.MakeKey(file)));
            return 0;
        });
        var schedule = new Command("schedule", "Have each server that votes make backups that only you can open.") { PublicKey, EveryHours, Keep, Upload, LocalNode.Config, LocalNode.Json };
        schedule.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.PostAsync("snapshot/schedule", Describe(arguments), cancellation)));
        var save = new Command("save", "Save a backup of now. It replaces an earlier backup of that name, and no other file.") { Backup, LocalNode.Config };
        save.SetAction(SaveAsync);
        var inspect = new Command("inspect", "Say what a backup holds.") { Backup, Key, LocalNode.Json };
        inspect.SetAction(InspectAsync);
        var restore = new Command(
            "restore", "Write the files of a server that goes on with a backup, when all servers that voted are lost.")
        {
            Backup, Key, Authority, Node, Out, TokenFile,
        };
        restore.SetAction(RestoreAsync);
        return new Command("snapshot", "Keep backups of the fleet, and bring it back from one.") { key, schedule, save, inspect, restore };
    }

    public static Command BuildConfirm()
    {
        var command = new Command("confirm", "Say that servers which a backup has brought back are still yours.") { Name, LocalNode.Config, LocalNode.Json };
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.PostAsync($"confirm?name={Uri.EscapeDataString(arguments.GetValue(Name) ?? "")}", "", cancellation)));
        return command;
    }

    private static string Describe(ParseResult arguments)
    {
        var plan = new JsonObject { ["key"] = arguments.GetValue(PublicKey), ["everyHours"] = arguments.GetValue(EveryHours), ["keep"] = arguments.GetValue(Keep) };
        if (arguments.GetValue(Upload) is { } upload)
        {
            plan["upload"] = upload;
        }

        return plan.ToJsonString();
    }

    private static async Task<int> SaveAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string file = Path.GetFullPath(arguments.GetRequiredValue(Backup));
        if (!Guard(file, () => BackupFile.MayReplace(file)))
        {
            throw new OperatorException($"{file} exists and is not a backup, so it is not overwritten. Name another file, or delete it.");
        }

        using var node = LocalNode.Connect(arguments);
        byte[] backup = await node.GetBytesAsync("snapshot", cancellationToken);
        Guard(file, () => { PrivateFile.Replace(file, backup); return 0; });
        await arguments.InvocationConfiguration.Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{file} holds the fleet's state of now, {ByteSize.Describe((ulong)backup.Length)}. Only the backup key opens it."));
        return 0;
    }

    private static async Task<int> InspectAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        FleetBackup backup = SavedFleet.Read(arguments.GetRequiredValue(Backup), arguments.GetRequiredValue(Key));
        FleetData fleet = FleetSnapshotCodec.Decode(backup.State).Fleet;
        string[] voters = [.. fleet.Nodes.Values.Where(fleet.Membership.Votes).Select(node => node.Name)];
        await arguments.InvocationConfiguration.Output.WriteLineAsync(arguments.GetValue(LocalNode.Json)
            ? new JsonObject
            {
                ["cluster"] = backup.Cluster, ["time"] = DateTimeOffset.FromUnixTimeMilliseconds(backup.TimeUnixMs), ["node"] = backup.Node, ["version"] = backup.Version, ["index"] = backup.State.AppliedIndex,
                ["servers"] = new JsonArray([.. fleet.Nodes.Keys.Select(name => (JsonNode)name)]), ["voters"] = new JsonArray([.. voters.Select(name => (JsonNode)name)]),
                ["users"] = fleet.Users.Users.Count, ["secrets"] = new JsonArray([.. fleet.Secrets.Secrets.Keys.Select(name => (JsonNode)name)]),
            }.ToJsonString()
            : string.Create(
                CultureInfo.InvariantCulture,
                $"Fleet {backup.Cluster}, {Words.Moment(backup.TimeUnixMs)}, made by {backup.Node} with version {backup.Version}\n{fleet.Nodes.Count} servers: {Words.List([.. fleet.Nodes.Keys])}; {Words.List(voters)} voted\n{fleet.Users.Users.Count} users; {fleet.Secrets.Secrets.Count} secrets"));
        return 0;
    }

    private static async Task<int> RestoreAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string[] parts = arguments.GetRequiredValue(Node).Split('=', StringSplitOptions.TrimEntries);
        if (parts is not [var name, var address] || !FleetRules.IsName(name) || !FleetRules.IsAddress(address))
        {
            throw new OperatorException($"'{arguments.GetValue(Node)}' for --node is not a name and an address. Write it as n9=203.0.113.9.");
        }

        var saved = new SavedFleet(arguments.GetRequiredValue(Backup), arguments.GetRequiredValue(Key), arguments.GetRequiredValue(Authority));
        string folder = Path.GetFullPath(arguments.GetRequiredValue(Out));
        string? token = arguments.GetValue(TokenFile) is { } file ? await InitCommand.ReadTokenAsync(file, cancellationToken) : null;
        string steps = await saved.RestoreAsync(name, IPAddress.Parse(address), folder, token);
        await arguments.InvocationConfiguration.Output.WriteLineAsync(steps);
        return 0;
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
