using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for join tokens and servers' logs.</summary>
internal static class ControlChannelV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<JoinTokenRequest, JoinTokenResponse>(JoinOperations.CreateToken, "POST /join-token", (token, _) => token.Token!)
            {
                DryRunText = (_, _) => "A join token would be created. Nothing was changed.",
            },
            new V1Route<NameRequest, ServerLogResponse>(LogOperations.Get, "GET /servers/{name}/log", (log, _) =>
                string.Join('\n', log.Lines)
            )
            {
                Json = (log, _) => new JsonArray([.. log.Lines.Select(line => (JsonNode)line)]),
            },
        ];
}
