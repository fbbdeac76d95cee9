using System.Net;
using System.Text;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet.Relays;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The valid users' apps. Each keeps the URL that it was given once, and updates its links from there every 12 hours.</summary>
internal sealed class UserApps(World world, UserModel users)
{
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromHours(12);

    // Spreads the apps' updates over the interval.
    private static readonly TimeSpan Stagger = TimeSpan.FromMinutes(277);

    private readonly SortedDictionary<string, UserApp> _byId = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ShareLink> _parsed = [];
    private readonly Dictionary<Uri, (long Changes, ShareLink[] Links)> _downloads = [];
    private int _installed;

    /// <summary>Without the users whom the operator has removed or disabled since the last update.</summary>
    public IEnumerable<UserApp> All => _byId.IntersectBy(users.ValidNamesById().Keys, app => app.Key).Select(app => app.Value);

    /// <summary>Runs before a step's events, so an update that was due since the last step gets the links of that time.</summary>
    public void Update()
    {
        Dictionary<string, string> valid = users.ValidNamesById();
        Array.ForEach([.. _byId.Keys.Except(valid.Keys)], id => _byId.Remove(id));
        foreach ((string id, string name) in valid.Where(_ => world.Log.ReadyLeader is not null))
        {
            if (!_byId.TryGetValue(id, out UserApp? app))
            {
                _byId[id] = app = new UserApp(name) { UpdatesAt = TimeSpan.FromTicks(++_installed * Stagger.Ticks % UpdateInterval.Ticks) };
            }

            if (app.UpdatesAt <= world.Now || !app.HasUrlWorked)
            {
                Update(app);
            }
        }
    }

    /// <summary>The operator hands out all URLs again.</summary>
    public void Reinstall() => _byId.Clear();

    public bool Answers(Uri url) => Routes(url.Host, url.Port).Any(route => route.Exit.Engine.Config?.Serves(url) is true);

    public bool Connects(ShareLink link) => Routes(link.Host, link.Port).Any(route => WhyRefused(route.Exit, link, route.Port) is null);

    /// <summary>Why none of the links loads a page.</summary>
    public string Diagnose(IEnumerable<ShareLink> links) =>
        links.SelectMany(link => Routes(link.Host, link.Port).Select(route => WhyRefused(route.Exit, link, route.Port))).FirstOrDefault()
        ?? "no link leads to a working server";

    /// <summary>The links that the fleet gives a user now. It needs a leader.</summary>
    public ShareLink[] Download(Uri url)
    {
        // Writing a subscription is costly, and the checks ask for the same one in every step.
        if (!_downloads.TryGetValue(url, out var last) || last.Changes != world.Changes)
        {
            _downloads[url] = last = (world.Changes, Fetch(url));
        }

        return last.Links;
    }

    private ShareLink[] Fetch(Uri url)
    {
        var query = new SubscriptionQuery(url.AbsolutePath[1..]) { Form = "links", Host = url.Authority };
        Task<Subscription?> request = Leader.Get<ISubscriptions>().FindAsync(query, CancellationToken.None);
        request.Finish();
        string[] lines = Encoding.UTF8.GetString(Convert.FromBase64String(request.Result?.Body ?? "")).Split('\n');
        return [.. lines.Where(line => line.Length > 0).Select(line => _parsed.GetValueOrDefault(line) ?? (_parsed[line] = new(line)))];
    }

    /// <summary>Why a server that lacks a change refuses all links that the fleet now gives some user for it, or null.</summary>
    public string? FindRefusedLinks(Server server)
    {
        if (server.HasLatestAccess || world.Log.ReadyLeader is null)
        {
            return null;
        }

        return All.Where(app => app.HasUrlWorked)
            .Select(app => Array.FindAll(Download(app.Url!), link => server.Addresses.Contains(link.Host) && link.Port < PortTable.First))
            .Where(links => links.All(link => WhyRefused(server, link, link.Port) is not null))
            .Select(links => links.Select(link => WhyRefused(server, link, link.Port)).FirstOrDefault())
            .FirstOrDefault(reason => reason is not null);
    }

    private NodeProcess Leader => world.Log.Leader!.Process!;

    private static string? WhyRefused(Server server, ShareLink link, int port) =>
        server.Engine.Config is { } config ? config.WhyRefused(link, port) : "the server has no config";

    private IEnumerable<(Server Exit, int Port)> Routes(string host, int port) =>
        (IPAddress.TryParse(host, out _) ? [host] : world.RecordsOf(host).Select(record => record.Address))
            .Where(address => !world.Censor.Hinders(address))
            .SelectMany(address => world.Routes(address, port));

    private void Update(UserApp app)
    {
        if (!app.HasUrlWorked)
        {
            // The operator heeds the warning that a pending change breaks a new user's links, and hands them out afterwards.
            UserResponse user = Leader.Get<UserService>().Get(app.User);
            app.Url = user.SubscriptionUrl is { } url && (user.LinkWarning is null || app.Links.Length > 0) ? new Uri(url) : null;
        }

        if (app.Url is not null && Answers(app.Url))
        {
            (app.Links, app.UpdatedAt, app.HasUrlWorked) = (Fetch(app.Url), world.Now, true);
        }

        while (app.UpdatesAt <= world.Now)
        {
            app.UpdatesAt += UpdateInterval;
        }
    }
}
