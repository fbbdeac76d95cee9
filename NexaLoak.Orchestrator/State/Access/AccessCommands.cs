using System.Collections.Immutable;
using System.Security.Cryptography;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Access;

/// <summary>Commands about tokens for the API.</summary>
internal static class AccessCommands
{
    /// <summary>How often any token may be used in a second.</summary>
    public const uint MostRequestsPerSecond = 1_000_000;

    private const Scopes All = Scopes.Read | Scopes.Operate | Scopes.Users | Scopes.Admin;

    /// <summary>An operator makes a token, or another one in its place. Those that have ended make room.</summary>
    public static Transition Save(FleetData fleet, SaveToken save, CommandOrigin origin)
    {
        TokenRecord? token = save.Token;
        if (token is null || !FleetRules.IsName(token.Name) || token.Hash.Length != SHA256.HashSizeInBytes || (Scopes)token.Scopes is Scopes.None || ((Scopes)token.Scopes & ~All) != 0
            || !FleetRules.IsTime(token.ExpiresUnixMs) || token.RequestsPerSecond is 0 or > MostRequestsPerSecond || !FleetRules.IsText(token.Author))
        {
            return Transition.Invalid(fleet,
                Message.Of("invalid_token",
                    $"No token was created. It needs a name of up to 32 lower-case letters, digits and hyphens, a scope, and a rate "
                    + $"limit in requests per second."));
        }

        bool isRemote = token.IsRemote && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SetDashboard);
        ApiToken saved = ApiToken.From(token) with { MadeUnixMs = origin.TimeUnixMs, IsRemote = isRemote };
        ImmutableSortedDictionary<string, ApiToken> good = fleet.Access.Tokens.RemoveRange(
            fleet.Access.Tokens.Where(known => known.Value.IsExpired(origin.TimeUnixMs) || known.Key == token.Name).Select(known => known.Key));
        return good.Count >= FleetLimits.Tokens
            ? Transition.Refused(fleet,
                Message.Of("too_many_tokens",
                    $"The fleet has {FleetLimits.Tokens:limit} tokens, which is the limit. Remove one with "
                        + $"'nexaloak admin tokens remove NAME'."))
            : Transition.Accepted(fleet with { Access = fleet.Access with { Tokens = good.Add(token.Name, saved) } });
    }

    /// <summary>An operator turns the dashboard at the admin URL on or off.</summary>
    public static Transition SetDashboard(FleetData fleet, SetDashboard set) => Enum.IsDefined(set.Mode)
        ? Transition.Accepted(fleet with { Access = fleet.Access with { Dashboard = set.Mode } })
        : Transition.Invalid(fleet, "The dashboard's mode is unknown.");

    /// <summary>An operator ends a token.</summary>
    public static Transition Remove(FleetData fleet, RemoveToken remove) => fleet.Access.Tokens.ContainsKey(remove.Name)
        ? Transition.Accepted(fleet with { Access = fleet.Access with { Tokens = fleet.Access.Tokens.Remove(remove.Name) } })
        : Transition.NotFound(fleet,
            Message.Of("no_token", $"There is no token {FleetRules.ToText(remove.Name):name}. 'nexaloak admin tokens list' lists all."));
}
