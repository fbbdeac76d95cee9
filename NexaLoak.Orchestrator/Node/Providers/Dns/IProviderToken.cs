namespace NexaLoak.Orchestrator.Providers.Dns;

/// <summary>Where the token for the DNS provider's API comes from. Thread-safe.</summary>
internal interface IProviderToken
{
    /// <summary>What to name in a message about the token, such as a file's name.</summary>
    string Source { get; }

    /// <summary>Reads the token: before each request, so that a new one needs no restart.</summary>
    /// <exception cref="InvalidDataException">There is none; the message names the remedy and not the content.</exception>
    Task<string> ReadAsync(CancellationToken cancellationToken);
}
