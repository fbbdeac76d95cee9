using System.Globalization;
using Raft.Jepsen.Histories;
using Raft.Jepsen.Workloads;

namespace Raft.Jepsen.Running.Requests;

/// <summary>A request to one of the program's own endpoints, and its result. The times are those of the history.</summary>
/// <param name="Template">What it was drawn from.</param>
/// <param name="Text">The method, the path and the body.</param>
/// <param name="Client">The number of the client.</param>
/// <param name="Node">The node that was asked.</param>
/// <param name="SentNs">When it began.</param>
/// <param name="EndedNs">When it was answered or given up.</param>
/// <param name="Answer">The response, or why there is none.</param>
internal sealed record SentRequest(RequestTemplate Template, string Text, int Client, ulong Node, long SentNs, long EndedNs, Answer Answer)
{
    public bool IsOk => Answer.Outcome == Outcome.Ok;

    public string Result => Answer.Error ?? $"status {Answer.Status}";

    /// <summary>One line of <c>requests.log</c>.</summary>
    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{SentNs / 1e9:0.000} to {EndedNs / 1e9:0.000} s  process {Client}, node {Node}: {Text} -> {Result}"
        );
}
