using System.Net.Sockets;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>What the running panel gives its customers: the reference for the fleet's answers.</summary>
/// <param name="Samples">The links of some customers of each kind; empty if the panel refuses them all.</param>
/// <param name="Forms">The format that each app gets, by its user agent.</param>
internal sealed record PanelReference(PanelSample[] Samples, Dictionary<string, SubscriptionForm> Forms)
{
    private const int CustomersPerFormat = 2;

    /// <summary>The tags of the inbounds whose links are unknown, which the setup reports as a loss.</summary>
    public string[] UnknownInbounds { get; private init; } = [];

    /// <summary>Whether the panel gives links only to certain apps, and so not to the fleet's test client.</summary>
    public bool RefusesUnknownApps { get; private init; }

    /// <summary>Asks the panel. <c>null</c> if it serves no subscriptions, which the setup then says.</summary>
    /// <exception cref="OperatorException">It fails for several customers, not just for one.</exception>
    public static async Task<PanelReference?> FetchAsync(
        PanelSnapshot snapshot,
        IPanelNetwork network,
        string domain,
        long nowUnixMs,
        CancellationToken cancellationToken
    )
    {
        var sampler = new PanelSampler(snapshot, nowUnixMs);
        if (snapshot.Setup.Subscription is not { } listener || !sampler.HasCustomers)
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
            PanelSample[] samples = await sampler.FetchAsync(http, listener.Prefix(domain), cancellationToken);
            if (samples is [])
            {
                return new(samples, DefaultForms()) { UnknownInbounds = sampler.UnknownInbounds };
            }

            List<PanelSample> customers = [.. samples.DistinctBy(sample => sample.Url).Take(CustomersPerFormat)];
            Dictionary<string, PanelAnswer> byAgent = [];
            foreach (string agent in AppAgents.All)
            {
                if (await TryFetchAsync(http, listener.Prefix(domain), customers, agent, cancellationToken) is { } answer)
                {
                    byAgent[agent] = answer;
                }
            }

            List<PanelAnswer?> profiles = [.. byAgent.Values];
            foreach ((string path, _) in listener.FixedPaths)
            {
                string prefix = (listener with { Path = path }).Prefix(domain);
                profiles.Add(await TryFetchAsync(http, prefix, customers, sampler.Agent, cancellationToken));
            }

            ProfileTuning.Report([.. profiles.Select(answer => answer?.Tuning ?? default)], samples, snapshot.Setup);
            return new(samples, byAgent.ToDictionary(app => app.Key, app => app.Value.Form))
            {
                UnknownInbounds = sampler.UnknownInbounds,
                RefusesUnknownApps = sampler.Agent != SubscriptionQuery.OwnAgent,
            };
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

    // By default, both panels give links to the apps that run Xray. A profile would replace their users' own routing rules.
    private static Dictionary<string, SubscriptionForm> DefaultForms() =>
        AppAgents
            .All.Where(agent => ClientApps.Find(agent)!.Form is SubscriptionForm.Xray)
            .ToDictionary(agent => agent, _ => SubscriptionForm.Links);

    // A panel may fail to write one customer's profile. That customer moves to the end, so that a timeout is awaited only once.
    private static async Task<PanelAnswer?> TryFetchAsync(
        HttpClient http,
        string prefix,
        List<PanelSample> customers,
        string agent,
        CancellationToken cancellationToken
    )
    {
        int unanswered = 0;
        foreach (PanelSample customer in customers.ToArray())
        {
            try
            {
                return await PanelAnswer.FetchAsync(http, prefix + customer.Token, agent, cancellationToken);
            }
            catch (Exception error) when (PanelAnswer.MayConcernOneUrl(error))
            {
                if (error.InnerException is TaskCanceledException && ++unanswered == CustomersPerFormat)
                {
                    throw;
                }

                customers.Remove(customer);
                customers.Add(customer);
            }
        }

        // Customers get nothing there today, so there is nothing to keep.
        return null;
    }
}
