using System.Net.Sockets;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Subscriptions.Apps;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet.Users;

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

            return new([.. samples], await FetchFormsAsync(http, samples[0].Url, cancellationToken));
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

    /// <summary>The format that a URL gives to each app. An app that gets an error is left out.</summary>
    /// <exception cref="HttpRequestException">There is no answer in time.</exception>
    public static async Task<Dictionary<string, SubscriptionForm>> FetchFormsAsync(
        HttpClient http,
        string url,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, SubscriptionForm> forms = [];
        foreach (string agent in AppAgents.All)
        {
            try
            {
                forms[agent] = (await PanelAnswer.FetchAsync(http, url, agent, cancellationToken)).Form;
            }
            catch (InvalidDataException)
            {
                // Its users get nothing today, so there is no format to keep. The plan lists only apps that have one.
            }
        }

        return forms;
    }

    /// <summary>The names of the apps that get a format.</summary>
    public IEnumerable<string> AppsWith(Func<SubscriptionForm, bool> matches) =>
        Forms.Where(app => matches(app.Value)).Select(app => ClientApps.Find(app.Key)!.Name);

    // One customer of each inbound comes first, so that the limit leaves out no inbound.
    private static PanelUser[] Choose(PanelSnapshot snapshot, long nowUnixMs)
    {
        HashSet<string?> uncovered = [.. snapshot.Setup.UserInbounds.Select(inbound => inbound.Text("tag"))];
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
