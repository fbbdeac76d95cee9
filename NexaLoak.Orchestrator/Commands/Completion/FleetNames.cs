using System.CommandLine;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Commands.Completion;

/// <summary>The names of users and servers, for the arguments that take one.</summary>
internal static class FleetNames
{
    private const int MaxNames = 1_000;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The names for an argument. A Tab must not prompt or hang, so there are none unless a node answers at once.</summary>
    /// <param name="kind">The argument's name.</param>
    /// <param name="prefix">What has been typed of it.</param>
    /// <param name="arguments">The words before it.</param>
    public static async Task<IEnumerable<string>> ListAsync(string kind, string prefix, ParseResult arguments)
    {
        SecretPrompt.IsForbidden = true;
        using var deadline = new CancellationTokenSource(Timeout);
        try
        {
            using OperatorClient node = LocalNode.Connect(arguments);
            var users = new ListUsersRequest(Search: prefix.NullIfEmpty(), Limit: MaxNames);
            return kind == NameArguments.User.Name
                ? (await node.CallAsync(UserOperations.List, users, deadline.Token)).Items.Select(user => user.Name)
                : (await node.CallAsync(StatusOperations.ListServers, new(MaxNames), deadline.Token)).Items.Select(server => server.Name);
        }
        catch (Exception error) when (error is OperatorException or OperationCanceledException)
        {
            // The scripts discard this, and the command itself reports the same error.
            await arguments.InvocationConfiguration.Error.WriteLineAsync($"nexaloak: {error.Message}");
            return [];
        }
    }
}
