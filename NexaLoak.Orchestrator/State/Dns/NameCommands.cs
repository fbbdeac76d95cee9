using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>Commands about the names that the fleet serves, and about the records that it found there.</summary>
internal static class NameCommands
{
    private const int MaxRetired = 64;

    /// <summary>A node reports its configured name. The first one becomes the primary name, and so does one that was edited.</summary>
    public static Transition Serve(FleetData fleet, ServeName serve, CommandOrigin origin)
    {
        if (WhyNotServe(fleet, serve.Name, origin.Proposer) is { } refusal)
        {
            return Transition.Refused(fleet, refusal);
        }

        (string node, string name, FleetNames names) = (fleet.NodeByRaftId(origin.Proposer)!.Name, serve.Name, fleet.Names);
        bool isEdited = names.Configured.TryGetValue(node, out string? before) && before != name;
        bool isNew = !names.Served.Contains(name) && !names.Retired.Contains(name);
        names = !CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SetName)
                ? names with { Served = names.Served.Add(name), Retiring = names.Retiring.Remove(name) }
            : isEdited || isNew
                ? Add(names, name, isPrimary: (isEdited || names.Configured.IsEmpty) && WhyReserved(fleet, name) is null, origin)
            : names;
        return Transition.Accepted(fleet with { Names = names with { Configured = names.Configured.SetItem(node, name) } });
    }

    /// <summary>Why a node's name is not served, or <c>null</c>.</summary>
    public static string? WhyNotServe(FleetData fleet, string name, ulong raftId) =>
        fleet.NodeByRaftId(raftId) is null ? "The node is not registered."
        : !DomainName.IsValid(name) ? "The name must be a domain name in lower case."
        : WhyFull(fleet, name);

    /// <summary>An operator adds a name, or makes it the primary one.</summary>
    public static Transition Set(FleetData fleet, SetName set, CommandOrigin origin) =>
        !DomainName.IsValid(set.Name) ? Transition.Invalid(fleet, "The name must be a domain name in lower case.")
        : (WhyFull(fleet, set.Name) ?? WhyReserved(fleet, set.Name)) is { } refusal ? Transition.Refused(fleet, refusal)
        : Transition.Accepted(fleet with { Names = Add(fleet.Names, set.Name, set.IsPrimary, origin) });

    /// <summary>An operator gives up a name: its records are deleted, and then it is forgotten.</summary>
    public static Transition Retire(FleetData fleet, RetireName retire, CommandOrigin origin)
    {
        string name = retire.Name;
        if (!fleet.Names.IsKnown(name))
        {
            string served = string.Join(", ", fleet.Names.Served);
            return Transition.NotFound(fleet, $"The fleet does not serve {FleetRules.ToText(name)}. It serves {(served.Length == 0 ? "no name yet" : served)}.");
        }

        if (fleet.Pools.Named(name) is { } pool)
        {
            return Transition.Refused(fleet,
                $"{name} publishes the servers in {pool.Country}. Remove it with 'nexaloak dns countries remove {pool.Country}'.");
        }

        if (name == fleet.Names.Primary)
        {
            return Transition.Refused(fleet, $"{name} is the primary name. First choose another one with 'nexaloak dns use NAME'.");
        }

        bool hasPrimary = fleet.Names.Primary.Length > 0;
        string[] users = [.. fleet.Nodes.Values.Where(node => IsConfigured(fleet, node, name)).Select(node => node.Name)];
        if (users.Length > 0 && !hasPrimary)
        {
            return Transition.Refused(
                fleet,
                $"{name} is the configured name of {string.Join(", ", users)}. Change dns.domain there and restart the node; "
                    + "then retire the old name.");
        }

        if (!fleet.CommonNames.Except([name]).Any())
        {
            return Transition.Refused(fleet, $"{name} is the only name that the fleet serves.");
        }

        FleetNames names = hasPrimary ? Remember(fleet.Names, name) : fleet.Names with
        {
            // A server that has crashed with the name in its configuration says it again when it comes back.
            Configured = fleet.Names.Configured.RemoveRange(fleet.Names.Configured.Where(entry => entry.Value == name).Select(entry => entry.Key)),
        };
        return Transition.Accepted(retire.LeaveRecords
            ? Forget(fleet with { Names = names }, name, origin)
            : fleet with { Names = names.Retire(name) });
    }

    /// <summary>An operator has a new name lead to the servers through the DNS provider's own network.</summary>
    public static Transition Proxy(FleetData fleet, ProxyName proxy)
    {
        if (!DomainName.IsValid(proxy.Name))
        {
            return Transition.Invalid(fleet, "The name must be a domain name in lower case.");
        }

        string? refusal = fleet.Names.Proxied == proxy.Name ? null
            : fleet.Names.Proxied.Length > 0
                ? $"{fleet.Names.Proxied} is already the CDN name. Remove it first with 'nexaloak dns remove {fleet.Names.Proxied}'."
            : fleet.Names.IsKnown(proxy.Name) ? $"{proxy.Name} points directly to the servers. Choose a name that is not in use."
            : null;
        return refusal is not null ? Transition.Refused(fleet, refusal)
            : Transition.Accepted(fleet with { Names = fleet.Names with { Served = fleet.Names.Served.Add(proxy.Name), Proxied = proxy.Name } });
    }

    /// <summary>An operator adds the admin name. Repeating it retries a failed certificate order at once.</summary>
    public static Transition SetAdmin(FleetData fleet, SetAdminName set, CommandOrigin origin)
    {
        if (!DomainName.IsValid(set.Name))
        {
            return Transition.Invalid(fleet, "The name must be a domain name in lower case.");
        }

        FleetNames names = fleet.Names;
        string? refusal = names.Admin == set.Name ? null
            : names.Admin.Length > 0 ? $"{names.Admin} is already the admin name. Remove it first with 'nexaloak dns remove {names.Admin}'."
            : names.IsKnown(set.Name) ? $"{set.Name} already points to the servers. Choose a name that is not in use."
            : names.Served.Contains(ParentOf(set.Name))
                ? $"Exit nodes hold a certificate for all names directly below {ParentOf(set.Name)}. Choose a name elsewhere."
            : null;
        return refusal is not null
            ? Transition.Refused(fleet, refusal)
            : Transition.Accepted(fleet with { Names = Add(names, set.Name, isPrimary: false, origin) with { Admin = set.Name } });
    }

    /// <summary>The leader tells which records of others it found, and whether it can keep the names in line.</summary>
    public static Transition Report(FleetData fleet, ReportRecords report, CommandOrigin origin)
    {
        if (!AreDistinct(report.Found, found => IsFound(fleet, found), found => found.RecordId)
            || !AreDistinct(report.Notes, note => IsNote(fleet, note), note => note.Address)
            || !report.Emptied.All(fleet.Names.Retiring.Contains))
        {
            return Transition.Refused(fleet, "The report has a malformed or duplicate entry, or too many entries.");
        }

        ImmutableHashSet<string> wanted = [.. fleet.Names.Found.Where(found => found.IsWanted).Select(found => found.RecordId)];
        FleetData next = fleet with
        {
            Names = fleet.Names with
            {
                Found =
                [
                    .. report.Found.Select(found => FoundRecord.From(found) with { IsWanted = wanted.Contains(found.RecordId) })
                        .OrderBy(found => found.Name, StringComparer.Ordinal)
                        .ThenBy(found => found.Address, StringComparer.Ordinal)
                        .ThenBy(found => found.RecordId, StringComparer.Ordinal),
                ],
                Notes = FleetNames.None.Notes.AddRange(report.Notes.Select(note => KeyValuePair.Create(note.Address, note.Text))),
            },
            Domain = fleet.Domain with
            {
                FailingSinceUnixMs = !report.Failing ? 0 : fleet.Domain.FailingSinceUnixMs is not 0 and var since ? since : origin.TimeUnixMs,
                NeedsOperator = report.Failing && report.NeedsOperator,
            },
        };
        return Transition.Accepted(report.Emptied.Aggregate(next, (state, name) => Forget(state, name, origin)));
    }

    /// <summary>An operator lets the fleet take over records. Those that it does not find any more, or has taken over already, don't matter.</summary>
    public static Transition Adopt(FleetData fleet, AdoptRecords adopt, CommandOrigin origin)
    {
        if (adopt.RecordIds.Count > FleetLimits.FoundRecords)
        {
            return Transition.Refused(fleet, $"At most {FleetLimits.FoundRecords} records can be adopted at once.");
        }

        ImmutableHashSet<string> wanted = [.. adopt.RecordIds];
        return Transition.Accepted(fleet with
        {
            Names = fleet.Names with
            {
                Found = [.. fleet.Names.Found.Select(found => wanted.Contains(found.RecordId) ? found with { IsWanted = true } : found)],
            },
        });
    }

    private static string? WhyFull(FleetData fleet, string name) =>
        !fleet.Names.IsKnown(name) && fleet.CommonNames.Count() + fleet.Names.Retiring.Count >= FleetLimits.ServedNames
            ? $"The fleet serves {FleetLimits.ServedNames} names, which is the limit. Remove an unused one with 'nexaloak dns remove'."
            : null;

    private static string? WhyReserved(FleetData fleet, string name) =>
        name == fleet.Names.Proxied ? $"{name} is the CDN name. Choose a name that is not in use."
        : fleet.Pools.Named(name) is { } pool ? $"{name} publishes the servers in {pool.Country}. Choose a name that is not in use."
        : name == fleet.Names.Admin || name == ParentOf(fleet.Names.Admin)
            ? $"Exit nodes would get a certificate for the admin name {fleet.Names.Admin}. Choose another name."
        : null;

    private static string ParentOf(string name) => name[(name.IndexOf('.', StringComparison.Ordinal) + 1)..];

    private static FleetNames Add(FleetNames names, string name, bool isPrimary, CommandOrigin origin) => names with
    {
        Primary = isPrimary ? name : names.Primary,
        Served = names.Served.Add(name),
        Retiring = names.Retiring.Remove(name),
        Retired = names.Retired.Remove(name),
        ChangedUnixMs = origin.TimeUnixMs,
    };

    private static FleetNames Remember(FleetNames names, string retired) => names with
    {
        Former = names.Former.Remove(retired),
        Retired = [.. names.Retired.Remove(retired).Add(retired).TakeLast(MaxRetired)],
    };

    // A server that is gone for good would keep its name for ever.
    private static bool IsConfigured(FleetData fleet, FleetNode node, string name) =>
        node.Health != NodeHealth.Crashed && fleet.Names.Configured.GetValueOrDefault(node.Name) == name;

    private static FleetData Forget(FleetData fleet, string name, CommandOrigin origin) => fleet with
    {
        Names = fleet.Names with
        {
            Proxied = fleet.Names.Proxied == name ? "" : fleet.Names.Proxied,
            Admin = fleet.Names.Admin == name ? "" : fleet.Names.Admin,
            Served = fleet.Names.Served.Remove(name),
            Retiring = fleet.Names.Retiring.Remove(name),
            Found = fleet.Names.Found.RemoveAll(found => found.Name == name),
        },
        Operations = fleet.Operations.SetItems(fleet.Operations
            .Where(entry => entry.Value.IsUnfinished && entry.Value.Subject.Domain == name)
            .Select(entry => KeyValuePair.Create(entry.Key, Abandoned(entry.Value, origin)))),
    };

    private static Operation Abandoned(Operation operation, CommandOrigin origin) =>
        operation with { State = OperationState.Abandoned, ChangedUnixMs = origin.TimeUnixMs, RetryUnixMs = 0, Note = "The name was retired." };

    private static bool AreDistinct<T>(IReadOnlyCollection<T> items, Func<T, bool> isValid, Func<T, string> key) =>
        items.Count <= FleetLimits.FoundRecords && items.All(isValid) && items.DistinctBy(key).Count() == items.Count;

    private static bool IsFound(FleetData fleet, FoundRecordRecord found) =>
        DomainName.IsValid(found.Name) && fleet.AcceptsRecordAddress(found.Address)
        && found.RecordId.Length > 0 && FleetRules.IsText(found.RecordId) && FleetRules.IsText(found.Comment);

    private static bool IsNote(FleetData fleet, AddressNote note) =>
        fleet.AcceptsRecordAddress(note.Address) && note.Text.Length > 0 && FleetRules.IsText(note.Text);
}
