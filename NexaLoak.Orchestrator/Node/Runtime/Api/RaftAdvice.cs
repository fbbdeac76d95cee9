using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Api;

/// <summary>The Raft library's health reasons for an operator, who recovers a fleet with this program's own command.</summary>
internal static class RaftAdvice
{
    private const string Recovery = "To recover a node,";

    public static string Of(RaftHealth health) =>
        health.Reason.Split(Recovery) is [var cause, _, ..] ? $"{cause}{Recovery} run 'nexaloak recover' on its server." : health.Reason;
}
