namespace NexaLoak.Orchestrator.Features;

/// <summary>Checks whether this voter can use the external services that a feature's leader depends on.</summary>
internal interface IProviderProbe
{
    /// <summary>The IDs of the services that are configured now.</summary>
    IEnumerable<string> Providers { get; }

    /// <summary>Makes one request that changes nothing, within a time limit.</summary>
    /// <remarks>A token that can read but not write therefore passes.</remarks>
    /// <returns>The error; empty if the service can be used, or only asks to slow down.</returns>
    Task<string> CheckAsync(string provider, CancellationToken cancellationToken);
}
