namespace NexaLoak.Orchestrator.Demo.Chaos.History;

/// <summary>The judge requested a page through one endpoint, from one network of the users.</summary>
internal sealed record PageProbe(double At, string Network, string Server, string Endpoint, bool IsLoaded) : Sample(At)
{
    /// <summary>Whether the endpoint accepted the connection, and then let the page time out.</summary>
    public bool HasHung { get; init; }

    /// <summary>How long the request took.</summary>
    public double Seconds { get; init; }
}
