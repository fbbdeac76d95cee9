using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Api;

/// <summary>
/// Keeps other people's pages out. There is no log-in, and a page can have its own name resolve to 127.0.0.1; but then its browser sends that name as the host.
/// </summary>
internal static class KnownHosts
{
    /// <summary>What to do instead.</summary>
    public const string Refusal =
        "The server does not accept this host name. Use its IP address or localhost, for example through "
            + "'ssh -L 7480:127.0.0.1:7480 SERVER', or set the name as api.name in its nexaloak.json.";

    // Names that nobody can have in the public DNS, and so no page of a stranger: RFC 6762, RFC 6761, RFC 8375, and ICANN's resolution of July 2024.
    private static readonly string[] _privateNames = ["local", "localhost", "home.arpa", "internal"];

    /// <summary>Refuses requests that were sent to a name that a stranger could have.</summary>
    public static TBuilder RequireKnownHost<TBuilder>(this TBuilder routes)
        where TBuilder : IEndpointConventionBuilder
        => routes.AddEndpointFilter<TBuilder>((context, next) => IsKnown(
                context.HttpContext.Request.Host.Host, context.HttpContext.RequestServices.GetRequiredService<NodeDescription>(),
                context.HttpContext.RequestServices.GetRequiredService<FleetState>().View.Fleet)
            ? next(context)
            : ValueTask.FromResult<object?>(Results.Text(Refusal, statusCode: StatusCodes.Status421MisdirectedRequest)));

    /// <summary>Whether a host that a request names can be meant for this node.</summary>
    public static bool IsKnown(string host, NodeDescription node, FleetData fleet)
    {
        string name = host.TrimEnd('.').Trim('[', ']').ToLowerInvariant();
        return IPAddress.TryParse(name, out _)
            || !name.Contains('.', StringComparison.Ordinal)
            || name.Equals(node.ApiName, StringComparison.OrdinalIgnoreCase)
            || (DomainName.IsWithin(name, node.Zone) && !fleet.HasLeftZone(node.Zone))
            || _privateNames.Any(zone => DomainName.IsWithin(name, zone));
    }
}
