using System.CommandLine;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Transfer;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak users import</c>.</summary>
internal static class UsersImportCommand
{
    private const int Incomplete = 3;
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    private static readonly Argument<string> Source = new("FILE")
    {
        Description = "A panel's database, backup, SQL dump, export or /api/users response; a CSV table; or a file of 'users export'.",
    };
    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Change nothing, and show for each user what is read, what is kept and what is not.",
    };
    private static readonly Option<bool> Update = new("--update")
    {
        Description = "Apply what has changed in the panel since the last import. Local changes stay.",
    };
    private static readonly Option<bool> Overwrite = new("--overwrite")
    {
        Description = "Like --update, but also replace local changes and restore removed users.",
    };
    private static readonly Option<bool> Rename = new("--rename")
    {
        Description = "Import a user whose name belongs to someone else as NAME~2.",
    };

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new Command(
            "import",
            "Import users from Marzban, PasarGuard, 3x-ui, Remnawave or a spreadsheet. Exit code 3 means that something was left out."
        )
        {
            Source,
            DryRun,
            Update,
            Overwrite,
            Rename,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.SetAction(RunAsync);
        return command.WithExamples("nexaloak users import db.sqlite3 --dry-run", "nexaloak users import x-ui.db --update");
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using OperatorClient node = LocalNode.Connect(arguments, Timeout);
        using var upload = new ImportUpload(arguments.GetRequiredValue(Source));
        (string Name, Option<bool> Option)[] flags = [("dryRun", DryRun), ("update", Update), ("overwrite", Overwrite), ("rename", Rename)];
        string query = string.Join(
            '&',
            flags
                .Where(flag => arguments.GetValue(flag.Option))
                .Select(flag => $"{flag.Name}=true")
                .Concat(upload.WalBytes is { } bytes ? [$"walBytes={bytes}"] : [])
        );
        string response = await node.PostFileAsync($"{ApiV2.Prefix}/user-imports?{query}", upload.BodyFile, cancellationToken);
        UserImportResponse import = TransferOperations.Import.ReadResponse(response);
        string summary = ImportReport.Summary(import, arguments.GetValue(DryRun));
        (TextWriter output, TextWriter errors) = (arguments.InvocationConfiguration.Output, arguments.InvocationConfiguration.Error);
        if (node.WantsJson)
        {
            JsonObject json = JsonNode.Parse(response)!.AsObject();
            json.Insert(0, "message", summary);
            output.WriteLine(json.ToJsonString());
        }
        else
        {
            foreach (string line in import.Users.Select(ImportReport.Describe).Concat(import.Warnings))
            {
                (arguments.GetValue(DryRun) ? output : errors).WriteLine(line);
            }

            output.WriteLine(summary);
        }

        return import.Complete ? 0 : Incomplete;
    }
}
