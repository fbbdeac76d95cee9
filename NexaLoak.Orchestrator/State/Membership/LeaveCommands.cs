using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>Commands by which a server takes leave, for a while or for good.</summary>
internal static class LeaveCommands
{
    /// <summary>An operator drains a server, or ends that.</summary>
    public static Transition Drain(FleetData fleet, DrainNode drain, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(drain.Name, out FleetNode? node))
        {
            return Unknown(fleet, drain.Name);
        }

        if (drain.IsOver && node.RemovalDueUnixMs != 0)
        {
            return Transition.Refused(fleet,
                Message.Of("being_removed",
                    $"{node.Name:server} is being removed from the fleet. To use it again, join it after the removal."));
        }

        return drain.IsOver == (node.DrainedUnixMs == 0)
            ? Transition.Accepted(fleet)
            : Transition.Accepted((fleet with { Nodes = fleet.Nodes.SetItem(node.Name, node with { DrainedUnixMs = drain.IsOver ? 0 : origin.TimeUnixMs }) })
                .WithIncident(drain.IsOver ? IncidentKind.Undrained : IncidentKind.Drained, origin.TimeUnixMs, node.Name, node.Address));
    }

    /// <summary>An operator returns a server to service, and cancels its removal if that is still possible.</summary>
    public static Transition Undrain(FleetData fleet, UndrainNode undrain, CommandOrigin origin)
    {
        if (fleet.Nodes.TryGetValue(undrain.Name, out FleetNode? node) && Removals.CanCancel(fleet, node, origin.TimeUnixMs))
        {
            fleet = fleet with { Nodes = fleet.Nodes.SetItem(node.Name, node with { RemovalDueUnixMs = 0 }) };
        }

        return Drain(fleet, new DrainNode { Name = undrain.Name, IsOver = true }, origin);
    }

    /// <summary>An operator has a server leave.</summary>
    public static Transition Remove(FleetData fleet, RemoveNode remove, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(remove.Name, out FleetNode? node))
        {
            return remove.IsSeized && fleet.Leaks.Departures.FirstOrDefault(server => server.Server == remove.Name) is { } departed
                ? Transition.Accepted(Seize(fleet, departed, origin))
                : Unknown(fleet, remove.Name);
        }

        if (fleet.Membership.Voters.Count == 1 && fleet.Membership.Votes(node))
        {
            return Transition.Refused(fleet,
                $"{node.Name} is the only voter, so it cannot be removed. "
                    + "First add other servers, and make them voters with 'nexaloak servers admit'.");
        }

        if (!FleetRules.IsTime(remove.DueUnixMs))
        {
            return Transition.Invalid(fleet, "The time of the removal is out of range.");
        }

        // Whoever says it again can only make it sooner and graver.
        long due = Math.Max(1, remove.DueUnixMs);
        FleetNode leaving = node with
        {
            DrainedUnixMs = node.DrainedUnixMs == 0 ? origin.TimeUnixMs : node.DrainedUnixMs,
            RemovalDueUnixMs = node.RemovalDueUnixMs == 0 ? due : Math.Min(due, node.RemovalDueUnixMs),
        };
        FleetData next = fleet with { Nodes = fleet.Nodes.SetItem(node.Name, leaving) };
        if (remove is { IsSeized: true, Signature.Length: > 0 and <= FleetLimits.KeyBytes } && Leaks.AreRecorded(fleet))
        {
            next = Leaks.Expel(next, new Expulsion { Server = node.Name, RaftId = node.RaftId, Signature = remove.Signature });
        }

        return Transition.Accepted(remove.IsSeized ? SeizedTraffic.Undo(LockOut(next, node, origin), node, origin.TimeUnixMs) : next);
    }

    /// <summary>The leader ends a server's membership: nobody knows its key from now on, and a certificate that it had is revoked.</summary>
    public static Transition Forget(FleetData fleet, ForgetNode forget, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(forget.Name, out FleetNode? node))
        {
            return Unknown(fleet, forget.Name);
        }

        if (node.RemovalDueUnixMs == 0 || fleet.Membership.Votes(node))
        {
            return Transition.Refused(fleet, $"{node.Name} is not scheduled for removal, or is still a voter.");
        }

        if (Leaks.AreRecorded(fleet) && !SeizedTraffic.IsSeized(fleet, node))
        {
            fleet = Leaks.NoteDeparture(fleet, Access(fleet, node, origin.TimeUnixMs));
        }

        FleetData cleared = StateParts.All.Aggregate(fleet, (data, part) => part.RemoveServer(data, node, origin));
        return Transition.Accepted((cleared with
        {
            Nodes = fleet.Nodes.Remove(node.Name),
            Membership = Revoke(fleet.Membership, node) with
            {
                HighestId = Math.Max(fleet.Membership.HighestId, node.RaftId),
                Admissions = fleet.Membership.Admissions.Remove(node.Name),
                Unconfirmed = fleet.Membership.Unconfirmed.Remove(node.Name),
            },
        }).WithIncident(IncidentKind.Removed, origin.TimeUnixMs, node.Name, node.Address));
    }

    /// <summary>Whose credentials a server can read until a time. The record of one that has read none has the time 0.</summary>
    public static ExposureRecord Access(FleetData fleet, FleetNode node, long untilUnixMs) => new()
    {
        Server = node.Name,
        RaftId = node.RaftId,
        WasVoter = fleet.Membership.Votes(node) || fleet.Membership.Admissions.ContainsKey(node.Name),
        TimeUnixMs = node.WasAlwaysEntry ? 0 : untilUnixMs,
    };

    // Whoever has the server has what it knew, and its certificate: that is refused at once, before the server has left in order.
    private static FleetData LockOut(FleetData fleet, FleetNode node, CommandOrigin origin)
    {
        fleet = Seize(fleet, Access(fleet, node, long.MaxValue), origin);
        return fleet with { Mesh = fleet.Mesh.Without(node.RaftId), Membership = Revoke(fleet.Membership, node) };
    }

    private static FleetData Seize(FleetData fleet, ExposureRecord server, CommandOrigin origin)
    {
        fleet = server.TimeUnixMs == 0 ? fleet : RealityKeyCommands.Compromise(fleet, server.Server, origin.TimeUnixMs);
        fleet = Leaks.Record(fleet, server, origin.TimeUnixMs);
        var seizure = new Seizure(origin.TimeUnixMs, server.WasVoter);
        return fleet with { Membership = fleet.Membership with { Seizures = fleet.Membership.Seizures.SetItem(server.Server, seizure) } };
    }

    private static FleetMembership Revoke(FleetMembership membership, FleetNode node)
    {
        string[] revocations = [membership.Admissions.GetValueOrDefault(node.Name)?.Revocation ?? "", node.Profile.Revocation];
        return membership with { Revocations = membership.Revocations.Union(revocations.Where(text => text.Length > 0)) };
    }

    private static Transition Unknown(FleetData fleet, string name) =>
        Transition.NotFound(fleet, ServerNameError.Explain(fleet, name));
}
