using Microsoft.Extensions.Logging.Abstractions;

namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>
/// Cloudflare's API v4, as far as the service domain needs it. No call throws because of what Cloudflare answers or fails to answer: the result says what
/// came of it. Thread-safe; one instance keeps one rate limit.
/// </summary>
internal sealed class CloudflareClient : IDisposable
{
    private readonly CloudflareConnection _connection;

    /// <summary>Creates a client. Nothing is sent, and the token is not read, before the first call.</summary>
    /// <exception cref="System.ComponentModel.DataAnnotations.ValidationException">An option is out of its bounds.</exception>
    public CloudflareClient(CloudflareOptions options, TimeProvider? timeProvider = null, ILogger<CloudflareClient>? logger = null)
    {
        options.Validate();
        _connection = new CloudflareConnection(options, timeProvider ?? TimeProvider.System, logger ?? NullLogger<CloudflareClient>.Instance);
        Zones = new ZonesClient(_connection);
    }

    /// <summary>Zones and their records.</summary>
    public ZonesClient Zones { get; }

    /// <summary>Where the token comes from, for messages.</summary>
    public string TokenSource => _connection.TokenSource;

    /// <inheritdoc/>
    public void Dispose() => _connection.Dispose();
}
