using System.Net;
using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>An operator gives two countries names of their own. A server crashes in one of them: its address leaves that name and the service's, and the other country's name stays as it is.</summary>
internal sealed class CountryNames : IScenario
{
    private const string Domain = "vpn.example.com";
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(40);

    /// <inheritdoc/>
    public string Name => "countries";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        string told = await ScenarioContext.CommandAsync(cancellationToken, "countries", "--json", "--config", leader.Configuration);
        (string Country, DemoServer[] Servers)[] countries =
        [
            .. JsonElement.Parse(told).EnumerateArray().Where(country => country.GetProperty("country").ValueKind == JsonValueKind.String).Select(country => (
                country.GetProperty("country").GetString()!,
                context.Fleet.Servers.Where(server => country.GetProperty("servers").EnumerateArray().Any(name => name.GetString() == server.Name)).ToArray()))
                .OrderByDescending(country => country.Item2.Length).Take(2),
        ];
        if (countries is not [(var here, [_, var victim, ..] servers), (var there, var others)])
        {
            throw new DemoException("This scenario needs servers in two countries, and two in one of them: use 4 nodes or more.");
        }

        var dns = new Observation.AddressResolver(context.Cloud.DnsEndPoint, Deadline);
        foreach ((string country, DemoServer[] all) in countries)
        {
            await ScenarioContext.CommandAsync(cancellationToken, "countries", "set", country, "--config", leader.Configuration);
            await ExpectAsync(context, dns, country, all, cancellationToken);
        }

        await context.KillAsync(victim);
        await ExpectAsync(context, dns, here, [.. servers.Where(server => server != victim)], cancellationToken);
        await ExpectAsync(context, dns, there, others, cancellationToken);
        await context.Fleet.RestartAsync([victim]);
        await ExpectAsync(context, dns, here, servers, cancellationToken);

        leader = await context.LeaderAsync(cancellationToken);
        foreach ((string country, DemoServer[] _) in countries)
        {
            await ScenarioContext.CommandAsync(cancellationToken, "countries", "remove", country, "--config", leader.Configuration);
            await ExpectAsync(context, dns, country, [], cancellationToken);
        }

        await context.HealthyAsync(Deadline, cancellationToken);
    }

    private static async Task ExpectAsync(ScenarioContext context, Observation.AddressResolver dns, string country, DemoServer[] servers, CancellationToken cancellationToken)
    {
        string name = $"{country}.{Domain}";
        string wanted = string.Join(' ', servers.Select(server => server.Address).Order(StringComparer.Ordinal));
        string answer = await Polling.UntilAsync(
            async () => string.Join(' ', (IEnumerable<IPAddress>)await dns.QueryAsync(name, cancellationToken)),
            found => found == wanted, Deadline, cancellationToken, intervalMs: 100);
        if (answer != wanted)
        {
            throw new DemoException($"{name} answers with '{answer}' instead of '{wanted}'.");
        }

        context.Fleet.Report(new NoteEvent(
            $"{name} {(servers.Length == 0 ? "is gone" : $"resolves to {string.Join(", ", servers.Select(server => server.Name))}")}"));
    }
}
