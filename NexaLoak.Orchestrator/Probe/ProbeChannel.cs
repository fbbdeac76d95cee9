using System.Collections.Concurrent;
using System.Net;
using NexaLoak.Orchestrator.Features.Bans.Page;

namespace NexaLoak.Orchestrator.Probe;

/// <summary>Sends a probe's requests to the servers under any name that gets through. Thread-safe.</summary>
/// <param name="names">The fleet's names that are known at first.</param>
internal sealed class ProbeChannel(IEnumerable<string> names)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    // A blocked name costs a timeout, so the one that worked is tried first.
    private readonly ConcurrentDictionary<IPEndPoint, string> _worked = [];

    /// <summary>The fleet's names, the main one first.</summary>
    public IReadOnlyList<string> Names { get; set; } = [.. names.Distinct()];

    /// <summary>The port to try if a server's own does not open; 0 for none.</summary>
    public int ReservePort { get; set; }

    /// <summary>The response of a server with the fleet's certificate; <c>null</c> if none is reached.</summary>
    public async Task<PageAnswer?> AskAsync(
        IPEndPoint server,
        PageAddress page,
        string method,
        string purpose,
        ReadOnlyMemory<byte> body,
        CancellationToken cancellationToken
    )
    {
        foreach (string name in Names.Append(PageAddress.OtherName).Prepend(_worked.GetValueOrDefault(server, page.Name)).Distinct())
        {
            if (await PageConnection.ConnectAsync(server, cancellationToken) is not { } socket)
            {
                return ReservePort == 0 || ReservePort == server.Port
                    ? null
                    : await AskAsync(new IPEndPoint(server.Address, ReservePort), page, method, purpose, body, cancellationToken);
            }

            // A CDN finds the origin by the Host header.
            PageAddress named = name == PageAddress.OtherName ? page with { Aliases = Names } : page with { Name = name };
            await using PageConnection? connection = await PageConnection.SecureAsync(socket, named, name, true, cancellationToken);
            if (connection is not null)
            {
                _worked[server] = name;
                return await connection.AskAsync(method, named, purpose, body, Timeout, cancellationToken);
            }
        }

        return null;
    }
}
