using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Says what a takeover keeps and what it loses, and chooses the customers' links that it tests.</summary>
internal sealed class PanelReview
{
    private const int MaxNames = 5;

    private readonly PanelSnapshot _snapshot;

    public PanelReview(PanelSnapshot snapshot, PanelConversion conversion, string domain, long nowUnixMs)
    {
        (_snapshot, Losses, Notes) = (snapshot, [.. snapshot.Setup.Losses.Distinct()], [.. snapshot.Setup.Notes.Distinct()]);
        AccessSetup access = conversion.ToAccess(domain);
        var tally = new OldLinkTally(access, nowUnixMs);

        // A client that repeats another's UUID is not imported, and its links work as that user's.
        PanelUser[] readable = Array.FindAll(snapshot.Users, user => user.Error is null);
        Dictionary<string, FleetUser> owners = readable
            .DistinctBy(user => user.Record.Id)
            .ToDictionary(user => user.Record.Id, user => snapshot.InFleet(user, nowUnixMs));
        Array.ForEach(readable, user => tally.Add(user.Links, owners[user.Record.Id]));
        Losses.AddRange(new[] { tally.Losses }.OfType<string>());
        ReviewUsers(new ImportPlan(FleetData.Empty with { AgreedKinds = CommandKinds.Known }, new UserImportRequest(), nowUnixMs));

        // A test would start an on-hold period, and may count as a device.
        (PanelUser User, FleetUser Owner)[] testers =
        [
            .. readable
                .Select(user => (User: user, Owner: owners[user.Record.Id]))
                .Where(one => one.Owner.IsServed(nowUnixMs) && one.Owner.HoldMs == 0)
                .OrderBy(one => one.Owner.Devices > 0),
        ];
        ReviewInbounds(access, testers);
        ReviewSubscription(domain, testers.Select(one => one.Owner).FirstOrDefault(user => user.PanelToken.Length > 0), nowUnixMs);
    }

    /// <summary>What keeps working.</summary>
    public List<string> Kept { get; } = [];

    /// <summary>What stops working for customers.</summary>
    public List<string> Losses { get; }

    /// <summary>What works differently.</summary>
    public List<string> Notes { get; }

    /// <summary>A customer's link for each inbound, and a subscription URL, each with its name in messages.</summary>
    public List<(string Name, string Link)> Probes { get; } = [];

    private static string Some(IEnumerable<string> names) =>
        string.Join(", ", names.Take(MaxNames)) + (names.Count() > MaxNames ? $" and {names.Count() - MaxNames} more" : "");

    private void ReviewUsers(ImportPlan plan)
    {
        ImportedUserResponse[] results = Array.ConvertAll(_snapshot.Users, plan.Plan);
        Kept.Add($"{results.Count(user => user.Result == "added")} of {Plural.Of(results.Length, "user")}, with their limits and usage");
        var differences =
            from user in results
            from text in user
                .Lost.Select(lost => user.Result == "skipped" ? $"Not imported, because {lost}" : $"Not kept: {lost}")
                .Concat(user.Notes)
            where !text.EndsWith(MarzbanFile.Exclusions, StringComparison.Ordinal)
            group user.Name by (Text: text, IsLoss: user.Result == "skipped" || text.EndsWith(" credential", StringComparison.Ordinal));
        foreach (var users in differences)
        {
            (users.Key.IsLoss ? Losses : Notes).Add($"{Some(users)}: {char.ToLowerInvariant(users.Key.Text[0])}{users.Key.Text[1..]}.");
        }
    }

    private void ReviewInbounds(AccessSetup access, (PanelUser User, FleetUser Owner)[] testers)
    {
        var check = new OldLinkCheck(access);
        IEnumerable<OfferedLink[]> firstPaths = AccessOffer.Of(access)!.Paths.Where(links => links[0].Number == 1);
        foreach ((OfferedLink[] offered, JsonObject inbound) in firstPaths.Zip(_snapshot.Setup.UserInbounds))
        {
            if (offered[0] is not { Server: { } server, Inbound: var name })
            {
                Losses.Add($"Subscriptions will not list the inbound {offered[0].Inbound}: {offered[0].Refusal}.");
                continue;
            }

            Kept.Add($"the links of the inbound {name} ({InboundReport.Summary(server)})");
            IEnumerable<ClientServer> links =
                from tester in testers
                from granted in tester.User.Inbounds
                where granted.Tag == inbound.Text("tag")
                let link = _snapshot.Links.Of(granted)
                where link is not null && check.WhyRejected(PanelLinks.WithoutUser(link), tester.Owner) is null
                select link with
                {
                    Id = FleetUser.From(tester.User.Record).CredentialFor(link.CredentialKind),
                    ServerName = link.ServerName == OldLinkCheck.AnyHost ? access.Names[0] : link.ServerName.Split(',')[0],
                    ShortId = link.ShortId.Split(',')[^1],
                };
            Probes.AddRange(links.Take(1).Select(link => ($"the link of the inbound {name}", ClientLinks.Of(link))));
        }
    }

    private void ReviewSubscription(string domain, FleetUser? user, long nowUnixMs)
    {
        if (_snapshot.Setup.Subscription?.Prefix(domain) is not { } prefix)
        {
            return;
        }

        Kept.Add($"the subscription URLs at {prefix}");
        if (user is not null)
        {
            string token = _snapshot.SigningKey is { } key
                ? SignedToken.Issue(user.Name, (nowUnixMs / TimeSpan.MillisecondsPerSecond) + 1, key)
                : Uri.EscapeDataString(user.PanelToken);
            Probes.Add(("the subscription URL", prefix + token));
        }
    }
}
