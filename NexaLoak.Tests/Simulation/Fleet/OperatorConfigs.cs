using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The cloud and observer configs on the operator's machine.</summary>
internal sealed class OperatorConfigs(World world)
{
    private readonly List<(string Name, CloudAccount Account)> _entries = [.. world.Accounts.Select(account => (account.Name, account))];
    private int _names;

    public TimeSpan ObserverInterval { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>The observer config, in place of one with the censor's simulated observers.</summary>
    public string? Observers { get; set; }

    public bool HasDefaultRates { get; set; }

    public int OrdersPerDay { get; set; } = 200;

    /// <summary>Which mistake the cloud config has while <see cref="FaultKind.BadCloudConfig"/> is active.</summary>
    public int Mistake { get; set; }

    public void Rename(int pick) => _entries[pick % _entries.Count] = (NewName(), _entries[pick % _entries.Count].Account);

    /// <summary>Adds a second entry for an account, or removes it again.</summary>
    public void Duplicate(int pick)
    {
        int twin = _entries.FindIndex(entry => _entries.Count(other => other.Account == entry.Account) > 1);
        if (twin >= 0)
        {
            _entries.RemoveAt(twin);
        }
        else
        {
            _entries.Insert(0, (NewName(), world.Accounts[pick % world.Accounts.Count]));
        }
    }

    /// <summary>Sets the configs that the fleet does not have, and returns whether there were any.</summary>
    public bool Upload(NodeProcess voter)
    {
        IEnumerable<string> sources = world
            .Censor.Observers.Select(observer => observer.Name)
            .DefaultIfEmpty(world.Censor.Name)
            .Select(name => $$"""{ "name": "{{name}}", "simulated": "yes" }""");
        string observers = $$"""
            { "everySeconds": {{(int)ObserverInterval.TotalSeconds}}, "controls": "{{Censor.Control}}",
              "observers": [{{string.Join(',', sources)}}] }
            """;
        return (world.Scenario.HasCloud && Upload(voter, SecretNames.Clouds, Clouds()))
            | Upload(voter, SecretNames.Observers, Observers ?? observers);
    }

    private static bool Upload(NodeProcess voter, string name, string text)
    {
        IFleetSecrets secrets = voter.Get<IFleetSecrets>();
        if (secrets.Read(name) == text)
        {
            return false;
        }

        secrets.SetAsync(name, text, "operator", CancellationToken.None).Finish();
        return true;
    }

    private string NewName() => $"cloud{++_names}";

    private string Clouds()
    {
        IEnumerable<(string Name, string Token)> entries = _entries.Select(entry => (entry.Name, entry.Account.Token));
        entries = (world.Faults.Has(FaultKind.BadCloudConfig) ? Mistake % 4 : -1) switch
        {
            0 => entries.Select(entry => (entry.Name, "mistyped")),
            1 => entries.Skip(1),
            2 => entries.Zip(entries.Reverse(), (entry, other) => (entry.Name, other.Token)),
            3 => entries.Select(entry => ("Not a name", entry.Token)),
            _ => entries,
        };
        int servers = world.Scenario.Servers;
        string scale = world.Scenario.Autoscales ? $$""" "scale": { "least": {{servers}}, "most": {{servers + 2}} }, """ : "";

        // A campaign's limits are low enough for a lying observer to reach them.
        (int most, int perHour, int perDay) = world.Censor.IsCampaign
            ? (servers + 6, servers, servers + 4)
            : ((2 * servers) + 20, servers + 10, OrdersPerDay);
        string rates = HasDefaultRates ? "" : $""" "perHour": {perHour}, "perDay": {perDay}, """;
        string document = $$"""
            {
              "limits": { "servers": {{most}}, {{rates}} "monthly": 10000 }, {{scale}}
              "clouds": [{{string.Join(
                ',',
                entries.Select(entry => $$"""{ "name": "{{entry.Name}}", "simulated": "{{entry.Token}}" }""")
            )}}]
            }
            """;
        return new DocumentBundle(document, new Dictionary<string, string>()).ToString();
    }
}
