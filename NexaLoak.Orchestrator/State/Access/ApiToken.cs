using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Access;

/// <summary>A token for the API. It is known by its hash only.</summary>
/// <param name="Hash">SHA-256 of the token.</param>
/// <param name="Scopes">What it opens.</param>
/// <param name="ExpiresUnixMs">When it ends, in milliseconds since 1970-01-01 UTC; 0 for never.</param>
/// <param name="RequestsPerSecond">How often it may be used.</param>
/// <param name="Author">Who made it.</param>
/// <param name="MadeUnixMs">When.</param>
internal sealed record ApiToken(ByteString Hash, Scopes Scopes, long ExpiresUnixMs, uint RequestsPerSecond, string Author, long MadeUnixMs)
{
    /// <summary>Whether it was created at or for the admin URL, whose limits it keeps at every address.</summary>
    public bool IsRemote { get; init; }

    /// <summary>Whether it opens nothing any more.</summary>
    public bool IsExpired(long nowUnixMs) => ExpiresUnixMs != 0 && ExpiresUnixMs <= nowUnixMs;

    /// <summary>What a command and a snapshot hold of it.</summary>
    public TokenRecord ToRecord(string name) => new()
    {
        Name = name, Hash = Hash, Scopes = (uint)Scopes, ExpiresUnixMs = ExpiresUnixMs, RequestsPerSecond = RequestsPerSecond, Author = Author, MadeUnixMs = MadeUnixMs,
        IsRemote = IsRemote,
    };

    /// <summary>The token that <see cref="ToRecord"/> was called on.</summary>
    public static ApiToken From(TokenRecord record) =>
        new(record.Hash, (Scopes)record.Scopes, record.ExpiresUnixMs, record.RequestsPerSecond, record.Author, record.MadeUnixMs)
        {
            IsRemote = record.IsRemote,
        };
}
