using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>A server in a <see cref="FleetProfile"/>.</summary>
/// <param name="Name">Its name in the fleet.</param>
/// <param name="Target">How to log in to it.</param>
/// <param name="DataDirectory">Its node's data directory.</param>
internal sealed record FleetServer(string Name, SshTarget Target, string DataDirectory = PackageLayout.DataDirectory)
{
    /// <summary>Its address in the fleet, if SSH does not reach it there. Commands try that again only when the target fails.</summary>
    public string? AddressWithoutSsh { get; init; }

    /// <summary>The server that reported it as a voter; <c>null</c> if the operator has named it.</summary>
    public string? LearnedFrom { get; init; }
}
