using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Edge;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers entry</c>: turns an exit node into an entry server, or back.</summary>
internal static class EntryCommand
{
    private static readonly Argument<string> Name = NameArguments.Server;

    public static Command Build() =>
        new Command("entry", "Set entry servers, which forward users from inside their country to the exits.")
        {
            Build("enable", EntryOperations.Enable, "Turn an exit node into an entry server. It needs HAProxy."),
            Build("disable", EntryOperations.Disable, "Turn an entry server into an exit node, which receives users and keys."),
        }.WithExamples("nexaloak servers entry enable n4 --dry-run");

    /// <summary>What the change means for the operator.</summary>
    public static string Describe(EntryResponse server, bool isDryRun)
    {
        string name = server.Name;
        string result = $"{name} {(isDryRun ? "would be" : "is")} an {(server.Entry ? "entry server" : "exit node")}";
        string?[] lines =
        [
            server.Entry
                ? $"{result}: it forwards TCP port {server.Port} to the exits, and serves no other inbound. It needs HAProxy."
                : $"{result}: it receives the users' credentials and the keys, and users exit from its address.",
            server.Entry ? "Every subscription lists its address, also with leak containment." : null,
            "Connections through it are cut once, when it changes its role.",
            server is { Entry: true, HeldSecrets: true }
                ? "As an exit node it has held the users' credentials and subscription tokens, the VPN config, the REALITY key and the "
                    + "domain's certificate. It deletes them, but they stay valid. A server that joins with "
                    + "'nexaloak servers join-token --entry' "
                    + "never receives them."
                : null,
            server.Reachable ? null : $"Warning: the fleet cannot reach {name}, which keeps its role and its files until contact returns.",
            isDryRun ? "Nothing was changed." : null,
        ];
        return string.Join('\n', lines.OfType<string>());
    }

    private static Command Build(string verb, ApiOperation<NameRequest, EntryResponse> operation, string description)
    {
        var command = new Command(verb, description) { Name, OperationCalls.DryRun, LocalNode.Config, LocalNode.Json };
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, async node =>
                {
                    bool isDryRun = arguments.GetValue(OperationCalls.DryRun);
                    var request = new NameRequest(arguments.GetRequiredValue(Name));
                    EntryResponse server = await node.CallAsync(operation, request, cancellation, isDryRun);
                    return node.WantsJson ? JsonSerializer.Serialize(server, operation.ResponseType!) : Describe(server, isDryRun);
                }));
        return command.WithExamples($"nexaloak servers entry {verb} n4");
    }
}
