using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>Stores decisions. The leader computes them, so a new version can decide differently without a new command.</summary>
internal static class ContainmentCommands
{
    /// <summary>The limit of <see cref="FleetContainment.AddressesPerDay"/>.</summary>
    public const int MaxAddressesPerDay = 1_000;

    /// <summary>How many rulings the state holds at most.</summary>
    public const int MaxRulings = 10_000;

    private static readonly Message IsOff = Message.Of(
        "containment_off",
        $"Leak containment is off. Run {Advised.EnableContainment():enable} first."
    );

    /// <summary>An operator switches the mode, or changes its settings.</summary>
    public static Transition Set(FleetData fleet, SetContainment set)
    {
        FleetContainment known = fleet.Containment;
        if (set is { HasAddressesPerDay: true, AddressesPerDay: 0 or > MaxAddressesPerDay })
        {
            return Transition.Invalid(
                fleet,
                Message.Of("invalid_addresses_per_day", $"The number of new addresses per day must be 1 to {MaxAddressesPerDay:max}.")
            );
        }

        if (!(set.HasIsOn ? set.IsOn : known.IsOn))
        {
            return set.HasIsOn ? Transition.Accepted(fleet with { Containment = FleetContainment.None }) : Transition.Refused(fleet, IsOff);
        }

        FleetData next = fleet with
        {
            Containment = known with
            {
                Version = known.Version + 1,
                AddressesPerDay = set.HasAddressesPerDay ? set.AddressesPerDay : known.AddressesPerDay,
                UsersPerServer = set.HasUsersPerServer ? set.UsersPerServer : known.UsersPerServer,
                AllowsDomain = set.HasAllowsDomain ? set.AllowsDomain : known.AllowsDomain,
            },
        };
        Transition first = known.IsOn || set.First is null ? Transition.Accepted(next) : Revise(next, set.First);
        return first.Reply.Accepted ? first : first with { Fleet = fleet };
    }

    /// <summary>The leader records bans, gives out addresses, and moves users into and out of quarantine.</summary>
    public static Transition Revise(FleetData fleet, ReviseContainment plan)
    {
        FleetContainment known = fleet.Containment;
        if (!known.IsOn || plan.Version != known.Version)
        {
            return Transition.Refused(fleet, "Leak containment has changed since this plan was made.");
        }

        bool isValid =
            plan.Addresses.All(one => FleetRules.IsText(one.Address) && FleetRules.IsAddress(GivenAddress.AddressOf(one.Address)))
            && plan.Addresses.All(one => FleetRules.IsTime(one.EndedUnixMs) && one.Grants.All(IsValid))
            && plan.Rulings.All(one => one.Kind is RulingKind.None or RulingKind.QuarantinedByFleet && FleetRules.IsTime(one.SinceUnixMs))
            && plan.PublicServers.Count <= FleetLimits.Nodes
            && plan.PublicServers.All(FleetRules.IsName)
            && (plan.QuarantineServer.Length == 0 || FleetRules.IsName(plan.QuarantineServer));
        if (!isValid)
        {
            return Transition.Invalid(fleet, "The plan has a malformed address, range, ruling or name.");
        }

        FleetContainment next = known.With(plan.Addresses).With(plan.Rulings);
        return Transition.Accepted(
            fleet with
            {
                Containment = next with
                {
                    Version = known.Version + 1,
                    Addresses = next.Addresses.RemoveRange(plan.ForgottenAddresses),
                    QuarantineServer = plan.QuarantineServer,
                    PublicServers = FleetContainment.None.PublicServers.Union(plan.PublicServers),
                    WaitingUsers = plan.WaitingUsers,
                },
            }
        );
    }

    /// <summary>An operator trusts, releases or quarantines a user.</summary>
    public static Transition Rule(FleetData fleet, RulingRecord ruling, CommandOrigin origin)
    {
        FleetContainment known = fleet.Containment;
        var timed = new RulingRecord
        {
            User = ruling.User,
            Kind = ruling.Kind,
            SinceUnixMs = origin.TimeUnixMs,
        };
        return !known.IsOn ? Transition.Refused(fleet, IsOff)
            : ruling.Kind is not (RulingKind.Trusted or RulingKind.Released or RulingKind.QuarantinedByOperator)
                ? Transition.Invalid(fleet, "A user can be trusted, released or quarantined.")
            : !fleet.Users.ByNumber.ContainsKey(ruling.User)
                ? Transition.NotFound(fleet, Message.Of("suspect_removed", $"The user has been removed."))
            : known.Rulings.Count >= MaxRulings && !known.Rulings.ContainsKey(ruling.User)
                ? Transition.Refused(
                    fleet,
                    Message.Of("too_many_rulings", $"At most {MaxRulings:max} users can be trusted, quarantined or recently released.")
                )
            : Transition.Accepted(fleet with { Containment = known.With([timed]) with { Version = known.Version + 1 } });
    }

    private static bool IsValid(GrantRecord grant) => grant.First < grant.End && FleetRules.IsTime(grant.SinceUnixMs);
}
