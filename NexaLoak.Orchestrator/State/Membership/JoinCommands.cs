using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>Commands by which a server joins.</summary>
internal static class JoinCommands
{
    private const long LongestOfferMs = 3_600_000;

    /// <summary>An operator offers a place.</summary>
    public static Transition Offer(FleetData fleet, OfferJoin offer, CommandOrigin origin, bool isForEntry = false)
    {
        ImmutableSortedDictionary<string, JoinOffer> offers = fleet.Membership.Offers;
        offers = offers.RemoveRange(offers.Where(known => known.Value.ExpiresUnixMs < origin.TimeUnixMs).Select(known => known.Key));
        Transition? refusal =
            offer.SecretHash.Length != SHA256.HashSizeInBytes ? Transition.Invalid(fleet, "A token's hash must be 32 bytes.")
            : offer.ExpiresUnixMs - origin.TimeUnixMs is <= 0 or > LongestOfferMs
                ? Transition.Invalid(fleet, "A join token can be valid for at most one hour.")
            : offer.Name.Length > 0 && !FleetRules.IsName(offer.Name)
                ? Transition.Invalid(fleet,
                    $"A server's name must be 1 to {FleetLimits.NameLength} lower-case letters, digits and hyphens.")
            : fleet.Nodes.ContainsKey(offer.Name) ? Transition.AlreadyExists(
                fleet, $"The fleet already has a server {offer.Name}. Choose another name, or remove that server first.")
            : offer.Address.Length > 0 && !FleetRules.IsAddress(offer.Address)
                ? Transition.Invalid(fleet, "A server's address must be an IPv4 address of a single host in dotted form.")
            : fleet.NodeByAddress(offer.Address) is { } neighbour
                ? Transition.AlreadyExists(fleet, $"{offer.Address} is the address of {neighbour.Name}. Remove that server first.")
            : offers.Values.Count(known => known.Key.IsEmpty) >= FleetLimits.JoinOffers ? Transition.Refused(
                fleet, $"{FleetLimits.JoinOffers} join tokens are active, which is the limit. Wait until some expire.")
            : null;
        var stored = new JoinOffer(offer.Name, offer.Address, offer.ExpiresUnixMs) { IsForEntry = isForEntry };
        return refusal ?? Transition.Accepted(fleet with
        {
            Membership = fleet.Membership with { Offers = offers.SetItem(Digits(offer.SecretHash), stored) },
        });
    }

    /// <summary>A server takes the place. The same server may ask again: its first answer may have got lost.</summary>
    public static Transition Join(FleetData fleet, JoinFleet join, CommandOrigin origin)
    {
        if (!fleet.Membership.Offers.TryGetValue(Digits(join.SecretHash), out JoinOffer? offer))
        {
            return Transition.Refused(fleet, "The join token is unknown. Create a new one with 'nexaloak servers join-token' on a voter.");
        }

        if (!offer.Key.IsEmpty)
        {
            return offer.Key == join.Key && fleet.Nodes.GetValueOrDefault(offer.Node)?.Profile.Key == join.Key
                ? Transition.Accepted(fleet)
                : Transition.Refused(fleet, WhyUsed(offer));
        }

        ulong id = NextId(fleet, join.AboveId);
        string address = join.IsBehindNat ? PrivateAddress.Of(id) : join.Address;
        string name = offer.Name.Length > 0 ? offer.Name : join.Name.Length > 0 ? join.Name : FreeName(fleet, id);
        if (WhyNotJoin(fleet, offer, join, name, address, origin.TimeUnixMs) is { } refusal)
        {
            return Transition.Refused(fleet, refusal);
        }

        var node = new FleetNode
        {
            Name = name,
            RaftId = id,
            Address = address,
            ServicePort = (int)join.ServicePort,
            ApiAddress = "",
            RegisteredUnixMs = origin.TimeUnixMs,
            Profile = new ServerProfile { Key = join.Key, Country = join.Country, Provider = join.Provider },
            RaftAddress = string.Create(CultureInfo.InvariantCulture, $"{address}:{join.RaftPort}"),
            IsBehindNat = join.IsBehindNat,
            IsEntry = offer.IsForEntry,
            WasAlwaysEntry = offer.IsForEntry,
        };
        JoinOffer used = offer with { Key = join.Key, Node = name, UsedFrom = join.Address, UsedUnixMs = origin.TimeUnixMs };
        return Transition.Accepted((fleet with
        {
            Nodes = fleet.Nodes.Add(name, node.WithLocation(LocationInheritance.For(fleet, node))),
            Membership = fleet.Membership with { HighestId = id, Offers = fleet.Membership.Offers.SetItem(Digits(join.SecretHash), used) },
        }).WithIncident(IncidentKind.Registered, origin.TimeUnixMs, name, node.Address));
    }

    /// <summary>Somebody else showed a secret that is used up: it is known to more than one.</summary>
    public static Transition Contest(FleetData fleet, ContestOffer contest, CommandOrigin origin)
    {
        string hash = Digits(contest.SecretHash);
        if (!fleet.Membership.Offers.TryGetValue(hash, out JoinOffer? offer) || offer.Key.IsEmpty || !FleetRules.IsAddress(contest.Address))
        {
            return Transition.Refused(fleet, "There is no used token with this hash, or the address is malformed.");
        }

        JoinOffer contested = offer with { ContestedFrom = contest.Address, ContestedUnixMs = origin.TimeUnixMs };
        return Transition.Accepted(fleet with { Membership = fleet.Membership with { Offers = fleet.Membership.Offers.SetItem(hash, contested) } });
    }

    /// <summary>A Raft id that nobody of the fleet has had.</summary>
    /// <param name="fleet">What the fleet knows.</param>
    /// <param name="above">The highest one that Raft itself knows of.</param>
    public static ulong NextId(FleetData fleet, ulong above) =>
        FleetGuests.FreeId(fleet.Guests, Math.Max(Math.Max(fleet.Membership.HighestId, above), fleet.Nodes.Values.Max(node => (ulong?)node.RaftId) ?? 0) + 1);

    /// <summary>The hash of a secret, as the state's key.</summary>
    public static string Digits(ByteString hash) => Convert.ToHexStringLower(hash.Span);

    private static string? WhyNotJoin(FleetData fleet, JoinOffer offer, JoinFleet join, string name, string address, long now) =>
        offer.ExpiresUnixMs < now
            ? $"The token expired at {Moment(offer.ExpiresUnixMs)}; the fleet's time is {Moment(now)}. "
                + "Create a new one with 'nexaloak servers join-token'."
        : offer.Address.Length > 0 && offer.Address != join.Address ? $"The token is for the server at {offer.Address}, and this one is at {join.Address}."
        : !FleetRules.IsAddress(join.Address) ? $"The fleet sees this server at {FleetRules.ToText(join.Address)}, which is not a public IPv4 address."
        : !FleetRules.IsName(name) ? $"A server's name must be 1 to {FleetLimits.NameLength} lower-case letters, digits and hyphens."
        : fleet.Nodes.ContainsKey(name) ? $"The fleet already has a server {name}. Choose another name, or remove that server first."
        : join.IsBehindNat && offer.IsForEntry ? "The token is for an entry server, which needs a public address. Leave out --behind-nat."
        : join.IsBehindNat && !CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SeekRelays)
            ? "Some servers do not support servers behind NAT yet: run the same version on all of them."
        : fleet.NodeByAddress(address) is { } neighbour ? $"{address} is the address of {neighbour.Name}. Remove that server first."
        : fleet.Nodes.Count >= FleetLimits.Nodes ? $"The fleet has {FleetLimits.Nodes} servers, which is the limit."
        : !FleetRules.IsPort(join.ServicePort) || !FleetRules.IsPort(join.RaftPort) ? "A port must be 1 to 65535."
        : join.Key.Length is 0 or > FleetLimits.KeyBytes || !MembershipCommands.IsLabel(join.Country) || !MembershipCommands.IsLabel(join.Provider)
            ? "The server's key, country or provider is malformed."
        : null;

    private static string WhyUsed(JoinOffer offer) =>
        $"The token was used at {Moment(offer.UsedUnixMs)} from {offer.UsedFrom}, by the server that is now {offer.Node}. A token is valid "
            + "for one server: create a new one. If that was not your server, remove it with 'nexaloak servers remove --seized'.";

    private static string FreeName(FleetData fleet, ulong id)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"n{id}");
        return fleet.Nodes.ContainsKey(name) ? FreeName(fleet, id + 1) : name;
    }

    private static string Moment(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
}
