using System.Security.Cryptography;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Tells an app the one server that it is to use now: the fleet chooses it, and counts the user there at once.</summary>
internal sealed class ServerAssignment(FleetState state, FleetRequests requests, ServerWays ways, TimeProvider time)
{
    /// <summary>What the path has behind the user's part; a country may follow.</summary>
    public const string Form = "assign";

    // An app that asks without a pause gets the same answer, which costs the fleet nothing.
    private const long SameMs = 5_000;

    /// <summary>Whether that is asked for.</summary>
    public static bool IsMeant(SubscriptionQuery query) => query.Form == Form || query.Form.StartsWith($"{Form}/", StringComparison.Ordinal);

    /// <summary>Answers.</summary>
    public async Task<Subscription> FindAsync(
        FleetUser user, SubscriptionQuery query, DeviceVerdict verdict, CancellationToken cancellationToken)
    {
        string country = CountryCodes.Of(query.Form[Form.Length..].Trim('/'));
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        if (!user.IsServed(now))
        {
            return Answer(
                new JsonObject { ["error"] = "This account is not active. The subscription shows the reason." },
                StatusCodes.Status403Forbidden);
        }

        if (verdict is not DeviceVerdict.Admitted)
        {
            return Answer(new JsonObject { ["error"] = Notices.ForDevice(verdict, query.Language) }, StatusCodes.Status403Forbidden);
        }

        if (country.Length == 0 && query.Form.Length > Form.Length + 1)
        {
            return Answer(
                new JsonObject { ["error"] = "The country must be a two-letter code, such as de." }, StatusCodes.Status400BadRequest);
        }

        try
        {
            string server = Last(user, country, now) ?? (await requests.SendAsync(
                new Command
                {
                    AssignServer = new AssignServer { Country = country, User = user.Number, Network = query.Network, NetworkCountry = query.Country, Draw = (ulong)RandomNumberGenerator.GetInt32(int.MaxValue) },
                },
                cancellationToken).ConfigureAwait(false)).Server;
            FleetData fleet = Disclosure.ToUser(state.View.Fleet, user.Number);
            return fleet.Nodes.TryGetValue(server, out FleetNode? node)
                && ways.Into([OrderedServer.Find(fleet, node, query.Network, query.Country)], fleet, user) is [var first, ..] all
                ? Answer(Describe(first, all, now), StatusCodes.Status200OK)
                : throw new OperatorException("The VPN config has no inbound for the fleet's users.");
        }
        catch (OperatorException refusal)
        {
            return Answer(new JsonObject { ["error"] = refusal.Message }, StatusCodes.Status503ServiceUnavailable);
        }
    }

    private string? Last(FleetUser user, string country, long now)
    {
        FleetData fleet = Disclosure.ToUser(state.View.Fleet, user.Number);
        return fleet.Pools.Reserved.Users.GetValueOrDefault(user.Number) is { } last && Math.Abs(now - last.UnixMs) < SameMs
            && fleet.Nodes.TryGetValue(last.Server, out FleetNode? node) && FleetPools.IsIn(fleet, node, country)
            && fleet.Server(node).Works ? last.Server : null;
    }

    private static JsonObject Describe(ClientServer first, IReadOnlyList<ClientServer> all, long now) => new()
    {
        ["server"] = first.Title,
        ["address"] = first.Host,
        ["port"] = first.Port,
        ["until"] = DateTimeOffset.FromUnixTimeMilliseconds(now + FleetPools.AwaitedMs),
        ["links"] = new JsonArray([.. all.Select(way => (JsonNode)ClientLinks.Of(way))]),
    };

    private static Subscription Answer(JsonObject body, int status) =>
        new("application/json; charset=utf-8", new Dictionary<string, string> { ["cache-control"] = "no-store" }, body.ToJsonString()) { Status = status };
}
