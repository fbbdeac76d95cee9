using System.Text;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.Containment;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>
/// One of ten users is the censor, and blocks every private address in its subscription. With leak containment, that user ends up in
/// quarantine, and the others connect through servers that the censor has never seen.
/// </summary>
internal sealed class Leaker : IScenario
{
    private const int PrivateServers = 5;
    private const int Users = 10;
    private const int Censor = 3;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    /// <inheritdoc/>
    public string Name => "leaker";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer voter = await context.LeaderAsync(cancellationToken);
        if (voter.VpnKind != V2RayService.ServiceKind)
        {
            throw DemoException.NeedsV2Ray();
        }

        await UserDocument.SetAsync(voter, cancellationToken);
        await using CensoredCountry country = await CensoredCountry.FoundAsync(context, cancellationToken);
        while (context.Fleet.Servers.Count(server => server.IsNewcomer) < PrivateServers)
        {
            await Join.LetJoinAsync(context, cancellationToken);
        }

        List<DemoUser> users = [];
        while (users.Count < Users)
        {
            string name = users.Count == Censor ? "censor" : FormattableString.Invariant($"user{users.Count}");
            users.Add(await DemoUser.AddAsync(voter.DataDirectory, new UserRequest(name), cancellationToken));
        }

        List<DemoServer> exits = [.. context.Fleet.Servers.Where(server => server.IsNewcomer)];
        exits.ForEach(server => server.IsLeaving = true);

        // The demo's VPN config has TLS with the fleet's certificate.
        await RunAsync("enable", "--allow-domain");
        await context.ExpectAsync(
            () => !exits.Exists(server => context.Fleet.Board.Dns.Contains(server.Address)),
            Deadline,
            "a private server is still in DNS",
            cancellationToken
        );

        List<DemoServer> blocked = await LeakAsync(context, country, voter, users[Censor], cancellationToken);
        await RunAsync("suspects");
        foreach (DemoUser user in users.Where(user => user != users[Censor]))
        {
            DemoServer server = await Polling.UntilAsync(
                () => NextAsync(context, voter, user, blocked),
                found => found is not null,
                Deadline,
                cancellationToken
            ) ?? throw new DemoException("An honest user has no server that the censor has not blocked.");
            await using VpnClient? client = await server.StartClientAsync(user.Id);
            await context.ExpectClientAsync(server, client, getsThrough: true, cancellationToken);
        }

        blocked.ForEach(country.Free);
        await RunAsync("disable");
        await context.HealthyAsync(Deadline, cancellationToken);
        exits.ForEach(server => server.IsLeaving = false);

        async Task RunAsync(params string[] arguments)
        {
            string text = await ScenarioContext.CommandAsync(
                cancellationToken,
                ["containment", .. arguments, "--config", voter.Configuration]
            );
            context.Fleet.Report(new NoteEvent($"'nexaloak bans containment {string.Join(' ', arguments)}' says:\n{text}"));
        }
    }

    /// <returns>The servers that the censor has blocked until its account was quarantined.</returns>
    private static async Task<List<DemoServer>> LeakAsync(
        ScenarioContext context,
        CensoredCountry country,
        DemoServer voter,
        DemoUser censor,
        CancellationToken cancellationToken
    )
    {
        List<DemoServer> blocked = [];
        using var node = new OperatorClient(voter.DataDirectory);
        SuspectResponse[] quarantined = await Polling.UntilAsync(
            async () =>
            {
                if (await NextAsync(context, voter, censor, blocked) is { } server)
                {
                    country.Block(server);
                    blocked.Add(server);
                    context.Fleet.Report(new NoteEvent($"the censor finds {server.Address} in its subscription, and blocks it"));
                }

                Page<SuspectResponse> page = await node.CallAsync(ContainmentOperations.ListSuspects, new PageRequest(), cancellationToken);
                return page.Items.Where(suspect => suspect.Status == "quarantined").ToArray();
            },
            suspects => suspects.Length > 0,
            3 * Deadline,
            cancellationToken
        );
        return quarantined is [{ Name: "censor" }] ? blocked : throw new DemoException("The censor is not the only user in quarantine.");
    }

    // A private server in a user's subscription that is not blocked.
    private static async Task<DemoServer?> NextAsync(ScenarioContext context, DemoServer voter, DemoUser user, List<DemoServer> blocked)
    {
        using var app = new HttpClient(DemoUser.CreateHandler());
        string body = await app.GetStringAsync(new Uri($"https://{voter.VpnEndPoint}/{user.Token}"));
        string links = Encoding.UTF8.GetString(Convert.FromBase64String(body));
        return context
            .Fleet.Servers.Except(blocked)
            .FirstOrDefault(server => server.IsNewcomer && links.Contains($"@{server.VpnEndPoint}", StringComparison.Ordinal));
    }
}
