using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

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
        ReviewUsers();

        // A test would start an on-hold period.
        (PanelUser User, FleetUser Owner)[] testers =
        [
            .. readable
                .Select(user => (User: user, Owner: owners[user.Record.Id]))
                .Where(one => one.Owner.IsServed(nowUnixMs) && one.Owner.HoldMs == 0)
                .OrderBy(one => TestRisk.Of(one.User, snapshot, nowUnixMs)),
        ];
        AccessOffer offer = AccessOffer.Of(access)!;
        var hosts = new HostReview(conversion.Hosts, offer, domain, user => snapshot.InFleet(user, nowUnixMs));
        Losses.AddRange(hosts.Losses);
        Notes.AddRange(hosts.Notes);
        Probes.AddRange(hosts.Probes);
        ReviewInbounds(access, offer, conversion, testers);
        if (conversion.Reference is { } reference && snapshot.Setup.Subscription is { } listener)
        {
            ReviewSubscription(domain, reference, listener);
            ChooseSubscription(domain, reference, listener, testers.Select(one => one.User), nowUnixMs);
        }
    }

    /// <summary>What keeps working.</summary>
    public List<string> Kept { get; } = [];

    /// <summary>What stops working for customers.</summary>
    public List<string> Losses { get; }

    /// <summary>What works differently.</summary>
    public List<string> Notes { get; }

    /// <summary>Customers' links for each inbound, and a subscription URL.</summary>
    public List<PanelProbe> Probes { get; } = [];

    /// <summary>Other customers' links, in case the panel's Xray refuses the customers of <see cref="Probes"/>.</summary>
    public List<PanelProbe> SpareProbes { get; } = [];

    /// <summary>A URL at the panel's listener that the fleet must answer; <c>null</c> for none.</summary>
    public string? SubscriptionUrl { get; private set; }

    /// <summary>The first names, and the number of the others.</summary>
    public static string Some(IEnumerable<string> names) =>
        string.Join(", ", names.Take(MaxNames)) + (names.Count() > MaxNames ? $" and {names.Count() - MaxNames} more" : "");

    private void ReviewUsers()
    {
        ImportedUserResponse[] results = Array.ConvertAll(_snapshot.Users, _snapshot.ImportOf);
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

    private void ReviewInbounds(
        AccessSetup access,
        AccessOffer offer,
        PanelConversion conversion,
        (PanelUser User, FleetUser Owner)[] testers
    )
    {
        var check = new OldLinkCheck(access);
        IEnumerable<OfferedLink[]> firstPaths = offer.Paths.Where(links => links[0].Number == 1);
        foreach ((OfferedLink[] offered, Inbound inbound) in firstPaths.Zip(_snapshot.Setup.UserInbounds))
        {
            if (offered[0] is not { Server: { } server, Inbound: var name })
            {
                Losses.Add($"Subscriptions will not list the inbound {offered[0].Inbound}: {offered[0].Refusal}.");
                continue;
            }

            if (!_snapshot.Users.Any(user => user.Inbounds.Any(granted => granted.Tag == inbound.Tag)))
            {
                continue;
            }

            Kept.Add($"the saved links of the inbound {name} ({InboundReport.Summary(server)})");
            PanelHost[] hosts = Array.FindAll(conversion.Hosts, host => host.Inbound == name);
            if (hosts.Length == 0 && conversion.Reference?.UnknownInbounds.Contains(inbound.Tag) == false)
            {
                Notes.Add($"No sampled subscription of the panel lists the inbound {name}. The fleet's have a direct link to it.");
            }

            IEnumerable<ClientServer> links =
                from tester in testers
                from granted in tester.User.Inbounds
                where granted.Tag == inbound.Tag
                let link = _snapshot.Links.Of(granted)
                where link is not null && check.WhyRejected(PanelLinks.WithoutUser(link), tester.Owner) is null
                select link with
                {
                    Id = FleetUser.From(tester.User.Record).CredentialFor(link.CredentialKind),
                    ServerName = link.ServerName == OldLinkCheck.AnyHost ? access.Names[0] : link.ServerName.Split(',')[0],
                    ShortId = link.ShortId.Split(',')[^1],
                };

            // If no link of the panel can be tested on this server, a direct one shows whether the inbound works.
            string? tested = Array.Find(hosts, host => host.IsOwn)?.Link.Server.Id;
            if (tested is null && links.FirstOrDefault() is { } direct)
            {
                Probes.Add(new PanelProbe($"a direct link to the inbound {name}", ClientLinks.Of(direct)));
                tested = direct.Id;
            }

            if (links.FirstOrDefault(link => !link.Id.Equals(tested, StringComparison.OrdinalIgnoreCase)) is { } spare)
            {
                SpareProbes.Add(new PanelProbe($"another customer's link to the inbound {name}", ClientLinks.Of(spare)));
            }
        }
    }

    private void ReviewSubscription(string domain, PanelReference reference, PanelSubscription listener)
    {
        string? prefix = listener.PublicPrefix(domain);
        string urls = prefix is null ? $"that your proxy passes to {listener.Place}" : $"at {prefix}";
        Kept.Add($"the subscription URLs {urls}{(reference.Samples is [] ? "" : ", in the format that each app gets today")}");
        Notes.Add(
            $"Lists of links also get entries titled 'Any server'. They use the name {domain}, and so survive a change of addresses."
        );

        if (PanelSubscription.HostOf(prefix ?? "") is [_, ..] host && !host.Equals(domain, StringComparison.OrdinalIgnoreCase))
        {
            string remedy = PanelLink.IsName(host)
                ? $"After you add a server, run 'nexaloak dns add {host}' to make it one of the fleet's names."
                : "The fleet's own URLs, which 'nexaloak users show' prints, work at every server.";
            Notes.Add($"While {host} leads only to this server, old subscription URLs fail if it is lost. {remedy}");
        }
    }

    // The fleet does not know the URL of a user whom the import skips.
    private void ChooseSubscription(
        string domain,
        PanelReference reference,
        PanelSubscription listener,
        IEnumerable<PanelUser> testers,
        long nowUnixMs
    )
    {
        if (Array.Find(reference.Samples, one => one.Users.Any(_snapshot.IsImported)) is { } sample)
        {
            // The usual recipes serve the panel under the same name as the links.
            string prefix = listener.PublicPrefix(domain) ?? $"https://{domain}/{listener.Path.Trim('/')}/";
            Probes.AddRange(reference.RefusesUnknownApps ? [] : [new PanelProbe("the subscription URL", prefix + sample.Token)]);
            SubscriptionUrl = sample.Url;
        }
        else if (testers.FirstOrDefault(user => user.Record.PanelToken.Length > 0 && _snapshot.IsImported(user)) is { } user)
        {
            // The panel may refuse this URL, but the fleet ignores hardware IDs after a takeover.
            SubscriptionUrl = listener.Prefix(domain) + _snapshot.TokenOf(user, nowUnixMs);
        }
    }
}
