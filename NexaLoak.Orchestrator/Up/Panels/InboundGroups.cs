using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>
/// A panel gives each user some inbounds. In the fleet, an inbound that most users have refuses the group of the others, so that new
/// users get it. Any other inbound accepts only the group of its own users.
/// </summary>
internal static class InboundGroups
{
    /// <summary>Adds the client for the fleet's users to each inbound, and returns all groups of each user who needs another.</summary>
    public static Dictionary<string, string> Assign(PanelSetup setup, IReadOnlyList<PanelUser> users)
    {
        // Older versions of 3x-ui have one client for each inbound of a customer, with the same UUID or subscription.
        ILookup<string, string> tags = (
            from user in users
            from key in KeysOf(user)
            from inbound in user.Inbounds
            select (key, inbound.Tag)
        ).ToLookup(one => one.key, one => one.Tag);
        ILookup<string, PanelUser> members = (
            from user in users
            from tag in KeysOf(user).SelectMany(key => tags[key]).Distinct()
            select (tag, user)
        ).ToLookup(one => one.tag, one => one.user);

        if (users.GroupBy(user => KeysOf(user)[^1]).Any(same => same.Select(user => user.Record.Id).Distinct().Count() > 1))
        {
            setup.Notes.Add("Users who share a subscription URL each get the inbounds of all of them, so that the URL keeps every link.");
        }

        PanelUser[] everybody = [.. setup.UserInbounds.SelectMany(MembersOf).Distinct()];
        Inbound? largest = setup.UserInbounds.MaxBy(inbound => MembersOf(inbound).Count());
        Dictionary<string, string> groups = [];
        foreach (Inbound inbound in setup.UserInbounds)
        {
            PanelUser[] own = [.. MembersOf(inbound)];
            if (own.Length == everybody.Length)
            {
                AddSeat(inbound, "", own);
                continue;
            }

            // New users have no group, and need at least one inbound.
            bool isUsual = 2 * own.Length >= everybody.Length || inbound == largest;
            string group = GroupOf(inbound, isUsual ? "no-" : "");
            AddSeat(inbound, isUsual ? $"{FleetUser.Outside}{group}" : group, own);
            string who = isUsual ? $"new users, and all others outside the group {group}" : $"only the group {group}";
            setup.Notes.Add($"The inbound {inbound.Tag} has {own.Length} of {everybody.Length} users. In the fleet it accepts {who}.");
            foreach (UserRecord user in (isUsual ? everybody.Except(own) : own).Select(user => user.Record))
            {
                groups[user.Name] = $"{groups.GetValueOrDefault(user.Name, user.Groups)},{group}".TrimStart(',');
            }
        }

        return groups;

        IEnumerable<PanelUser> MembersOf(Inbound inbound) => members[inbound.Tag];
    }

    /// <summary>A sentence for each inbound that needs another group than when the fleet's config was made.</summary>
    public static IEnumerable<string> Changes(PanelSnapshot first, PanelSnapshot last) =>
        from inbound in last.Setup.UserInbounds
        let seat = PlaceholderOf(inbound)
        where first.Setup.UserInbounds.Any(old => old.Tag == inbound.Tag && PlaceholderOf(old) != seat)
        where seat != "${user}"
        select $"The panel has meanwhile given the inbound {inbound.Tag} to other users. To admit the same ones, write \"{seat}\" in "
            + "its client, with 'nexaloak vpn show --template' and 'nexaloak vpn set'.";

    private static string PlaceholderOf(Inbound inbound) =>
        $"{inbound.Json.Part("settings").Items("clients")[^1]?[UserSeat.KeyOf(inbound.Protocol)]}";

    private static string[] KeysOf(PanelUser user) =>
        user.Record.PanelToken is [not FleetUser.Signed, ..] token ? [user.Record.Id, token] : [user.Record.Id];

    private static string GroupOf(Inbound inbound, string prefix) =>
        $"{prefix}{inbound.Tag}".Replace(' ', '-').Replace('_', '-').ToLowerInvariant() is var name && FleetRules.IsName(name)
            ? name
            : $"{prefix}inbound-{(uint)ImportSetting.Hash(name):x8}";

    private static void AddSeat(Inbound inbound, string group, PanelUser[] users)
    {
        string?[] flows = [.. users.SelectMany(user => user.Inbounds).Where(one => one.Tag == inbound.Tag).Select(one => one.Flow)];
        bool hasVision = 2 * flows.Count(flow => PanelInbound.ToFlow(flow ?? "") == LinkSettings.Vision) > flows.Length;
        bool carriesVision = inbound.AllowsVision || inbound.Settings.Text("decryption") is not (null or "none");
        JsonNode seat = PanelLinks.SeatFor(inbound, group).With("flow", hasVision && carriesVision ? LinkSettings.Vision : "");
        inbound.Json.Part("settings").Items("clients").Add(seat);
    }
}
