namespace NexaLoak.Orchestrator.Features;

/// <summary>What an app gets that asks for a user's subscription.</summary>
/// <param name="ContentType">Its form.</param>
/// <param name="Headers">What apps read beside it.</param>
/// <param name="Body">The servers.</param>
internal sealed record Subscription(string ContentType, IReadOnlyDictionary<string, string> Headers, string Body)
{
    /// <summary>Status of HTTP.</summary>
    public int Status { get; init; } = 200;

    /// <summary>The number of the user whose working links it holds; 0 for any other answer, which an exit node never repeats.</summary>
    public ulong ServedUser { get; init; }
}
