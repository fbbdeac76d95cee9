using System.Text.Json.Nodes;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>An HTTP response. The body of an event stream is not read.</summary>
internal sealed record ApiReply(int Status, string? MediaType, string Body, Dictionary<string, string> Headers)
{
    public JsonNode Json => JsonNode.Parse(Body)!;

    public string? Warning => Headers.GetValueOrDefault("Nexaloak-Warning");

    /// <summary>The status and the error code, such as "404 not_found".</summary>
    public string Outcome => MediaType == "application/problem+json" ? $"{Status} {Json["code"]}" : $"{Status}";

    public override string ToString() => $"{Status} {Body}";
}
