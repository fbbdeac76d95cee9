using System.Net.Sockets;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>What the running panel gives its customers: the reference for the fleet's answers.</summary>
/// <param name="Samples">The links of some customers of each kind.</param>
/// <param name="Forms">The format that each app gets, by its user agent.</param>
internal sealed record PanelReference(PanelSample[] Samples, Dictionary<string, SubscriptionForm> Forms)
{
    // Two customers show what depends on the customer.
    private const int SamplesPerKind = 2;
    private const int MaxSamples = 40;

    /// <summary>Asks the panel. <c>null</c> if no customer can get a subscription from it, which the setup then says.</summary>
    /// <exception cref="OperatorException">It does not answer, or its answer cannot be read.</exception>
    public static async Task<PanelReference?> FetchAsync(
        PanelSnapshot snapshot,
        IPanelNetwork network,
        string domain,
        long nowUnixMs,
        CancellationToken cancellationToken
    )
    {
        PanelUser[] chosen = Choose(snapshot, nowUnixMs);
        if (snapshot.Setup.Subscription is not { } listener || chosen.Length == 0)
        {
            snapshot.Setup.Notes.Add(
                "No active customer has a subscription URL, so the panel's hosts and external proxies are unknown, and new links lead "
                    + "straight to the inbounds. To keep them, give a client a subscription in the panel first."
            );
            return null;
        }

        using HttpClient http = PanelAnswer.CreateClient(network.ConnectTo(listener));
        try
        {
            List<PanelSample> samples = [];
            foreach (PanelUser user in chosen)
            {
                string url = listener.Prefix(domain) + snapshot.TokenOf(user, nowUnixMs);
                PanelAnswer answer = await PanelAnswer.FetchAsync(http, url, SubscriptionQuery.OwnAgent, cancellationToken);
                samples.Add(
                    answer.Form is SubscriptionForm.Links
                        ? new PanelSample(url, snapshot.SharingUrlWith(user), answer)
                        : throw new InvalidDataException("It gives an unknown app a profile instead of links.")
                );
            }

            Dictionary<string, PanelAnswer> byAgent = [];
            foreach (string agent in AppAgents.All)
            {
                if (await TryFetchAsync(http, samples[0].Url, agent, cancellationToken) is { } answer)
                {
                    byAgent[agent] = answer;
                }
            }

            List<PanelAnswer?> profiles = [.. byAgent.Values];
            foreach ((string path, _) in listener.FixedPaths)
            {
                string url = (listener with { Path = path }).Prefix(domain) + snapshot.TokenOf(chosen[0], nowUnixMs);
                profiles.Add(await TryFetchAsync(http, url, SubscriptionQuery.OwnAgent, cancellationToken));
            }

            ProfileTuning.Report([.. profiles.Select(answer => answer?.Tuning ?? default)], [.. samples], snapshot.Setup);
            return new([.. samples], byAgent.ToDictionary(app => app.Key, app => app.Value.Form));
        }
        catch (HttpRequestException error) when (error.InnerException is SocketException)
        {
            snapshot.Setup.Losses.Add(
                $"Nothing listens at {listener.Place}, where the panel should serve subscriptions. Its hosts, fingerprints and formats "
                    + "are therefore unknown, and updated links may fail. Restart the panel first."
            );
            return null;
        }
        catch (Exception error) when (error is HttpRequestException or InvalidDataException)
        {
            throw new OperatorException(
                $"The panel's subscriptions at {listener.Place} cannot be read, so nothing was changed. "
                    + $"{(error.InnerException as OperatorException ?? error).Message} Check that a customer's subscription URL works, "
                    + "restart the panel if it does not, and try again.",
                error
            );
        }
    }

    /// <summary>The names of the apps that get a format.</summary>
    public IEnumerable<string> AppsWith(Func<SubscriptionForm, bool> matches) =>
        Forms.Where(app => matches(app.Value)).Select(app => ClientApps.Find(app.Key)!.Name);

    private static async Task<PanelAnswer?> TryFetchAsync(HttpClient http, string url, string agent, CancellationToken cancellationToken)
    {
        try
        {
            return await PanelAnswer.FetchAsync(http, url, agent, cancellationToken);
        }
        catch (InvalidDataException)
        {
            // Customers get nothing there today, so there is nothing to keep.
            return null;
        }
    }

    // One customer of each inbound comes first, so that the limit leaves out no inbound.
    private static PanelUser[] Choose(PanelSnapshot snapshot, long nowUnixMs)
    {
        HashSet<string> uncovered = [.. snapshot.Setup.UserInbounds.Select(inbound => inbound.Tag)];
        PanelUser[] kinds =
        [
            .. snapshot
                .Users.Where(user => user is { Error: null, Record.PanelToken.Length: > 0 })
                .Where(user => user.Inbounds.Any(inbound => uncovered.Contains(inbound.Tag)))
                .Where(user => snapshot.InFleet(user, nowUnixMs).IsServed(nowUnixMs))
                .GroupBy(KindOf)
                .SelectMany(same => same.Take(SamplesPerKind))
                .OrderByDescending(user => user.Inbounds.Count),
        ];
        PanelUser[] covering = Array.FindAll(kinds, user => uncovered.RemoveWhere(tag => user.Inbounds.Any(one => one.Tag == tag)) > 0);
        return [.. covering.Union(kinds).Take(Math.Max(covering.Length, MaxSamples))];
    }

    private static string KindOf(PanelUser user)
    {
        FleetUser limits = FleetUser.From(user.Record);
        return $"{string.Join('\n', user.Inbounds)} {limits.QuotaBytes > 0} {limits.ExpiresUnixMs > 0} {limits.HoldMs > 0}";
    }
}
