using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Provisioning;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak clouds</c>: where the fleet rents servers, and how much.</summary>
internal static class CloudsCommand
{
    private static readonly Argument<string?> Document = new("FILE")
    {
        Description = "The cloud config, with providers and limits. The scripts that it names are uploaded too. "
            + "Tokens and regions are checked.",
    };

    public static Command Build()
    {
        var resume = new Command(
            "resume",
            "Resume provisioning at all providers after it was paused, as when new servers are banned at once."
        )
        {
            LocalNode.Config,
            LocalNode.Json,
        };
        resume.WithExamples("nexaloak clouds resume");
        resume.SetPost(_ => "clouds/resume");
        var command = new Command("clouds", "Show or set cloud providers, cost limits and autoscaling.")
        {
            LocalNode.Config,
            LocalNode.Json,
            resume,
        };
        command.WithExamples("nexaloak clouds");
        var allow = new Command("allow-deletions", "Resume automatic deletions after a restore or a recovery.")
        {
            LocalNode.Config, LocalNode.Json,
        };
        allow.WithExamples("nexaloak clouds allow-deletions");
        allow.SetPost(_ => "clouds/allow-deletions");
        command.With(
            BuildDecision(
                "keep", () => ProvisioningOperations.KeepServer, "Exempt an unknown server or an orphaned address from automatic deletion."),
            BuildDecision(
                "delete",
                () => ProvisioningOperations.DeleteServer,
                "Delete an unknown server, an orphaned address, or the server of an unfinished order.",
                OperationCalls.DryRun,
                Confirmation.Yes),
            BuildDecision(
                "forget", () => ProvisioningOperations.ForgetServer, "End a stuck deletion, once you have deleted the server yourself."));
        command.Add(allow);
        command.Add(CloudTestCommand.Build());
        Command set = Verbs.Create("set", "Set the cloud config.", Document).WithExamples("nexaloak clouds set clouds.json");
        return command.WithChange(set, RunAsync).WithDefaultVerb("nexaloak clouds list", "List the providers, limits and costs.");
    }

    private static Command BuildDecision(string verb, Func<ApiOperation> operation, string description, params Option[] options)
    {
        var server = new Argument<string>("SERVER") { Description = "The server's name or address, or CLOUD/ID as in 'nexaloak clouds'." };
        return Verbs.Create(verb, description, [server, .. options])
            .Calls(operation, arguments => new CloudServerRequest(arguments.GetRequiredValue(server)))
            .WithExamples($"nexaloak clouds {verb} hetzner/4711");
    }

    private static async Task<int> RunAsync(string? file, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (file is null)
        {
            return await OperationCalls.PrintAsync(ProvisioningOperations.GetClouds, new EmptyRequest(), arguments, cancellationToken);
        }

        string text = await TextInput.ReadAsync(file, "the cloud config", cancellationToken);
        string folder = Path.GetDirectoryName(Path.GetFullPath(file))!;
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string name in NamesIn(text).Distinct())
        {
            // A shell takes the line ends of Windows for a part of the words.
            files[name] = (await TextInput.ReadAsync(Path.Combine(folder, name), "the script", cancellationToken)).Replace("\r\n", "\n", StringComparison.Ordinal);
        }

        string bundle = new DocumentBundle(text, files).ToString();
        return await OperationCalls.PrintAsync(ProvisioningOperations.SetConfig, new ContentRequest(bundle), arguments, cancellationToken);
    }

    // What is wrong with the document, the node says.
    private static IEnumerable<string> NamesIn(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
            JsonElement root = document.RootElement;
            return
            [
                .. Items(root, "setUp").Where(name => name.ValueKind == JsonValueKind.String && name.GetString() != CloudDocument.OwnScript).Select(name => name.GetString()!),
                .. Items(root, "clouds").Where(cloud => cloud.ValueKind == JsonValueKind.Object && cloud.TryGetProperty("exec", out JsonElement script) && script.ValueKind == JsonValueKind.String)
                    .Select(cloud => cloud.GetProperty("exec").GetString()!),
            ];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    private static JsonElement[] Items(JsonElement root, string key) =>
        root.ValueKind == JsonValueKind.Object && root.TryGetProperty(key, out JsonElement items) && items.ValueKind == JsonValueKind.Array ? [.. items.EnumerateArray()] : [];
}
