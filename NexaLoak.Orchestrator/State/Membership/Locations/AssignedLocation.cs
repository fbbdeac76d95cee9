namespace NexaLoak.Orchestrator.Fleet.Membership.Locations;

/// <summary>The title and the country code that an operator has given a server. Each is empty unless it is set.</summary>
internal sealed record AssignedLocation(string Title, string Country)
{
    public static AssignedLocation None { get; } = new("", "");
}
