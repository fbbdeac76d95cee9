using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Countries;

/// <summary>Gives countries names of their own when an operator says so, and says by what servers are ranked.</summary>
internal sealed class PoolDesk(FleetState state, FleetUpdates updates, NodeDescription self)
{
    /// <summary>What stands for the fleet as a whole.</summary>
    public const string All = "all";

    /// <summary>Adds a country, or changes it.</summary>
    /// <exception cref="OperatorException">It can't be done.</exception>
    public async Task<string> SetAsync(string typed, PoolWish wish, CancellationToken cancellationToken)
    {
        string country = Read(typed);
        var patch = new PatchPool { Country = country, DefaultName = country.Length == 0 ? "" : $"{country}.{self.Domain}" };
        wish.Name.IfGiven(value => patch.Name = NameIn(value));
        wish.Least.IfGiven(value => patch.Least = Number(value));
        wish.Most.IfGiven(value => patch.Most = Number(value));
        wish.ForUsers.IfGiven(value => patch.ForUsers = value);
        if (wish.Strategy is { } word)
        {
            patch.Strategy = StrategyWords.TryParse(word, out Strategy strategy) ? strategy : throw new OperatorException(
                $"There is no strategy {FleetRules.ToText(word)}. Take {string.Join(", ", StrategyWords.All)}.");
        }

        await updates.SendAsync(new Command { PatchPool = patch }, cancellationToken).ConfigureAwait(false);
        return Answer(wish.DryRun ?? false, Describe(Patches.Expand(state.View.Fleet, patch)));
    }

    /// <summary>Gives a country's name up.</summary>
    /// <exception cref="OperatorException">It has none.</exception>
    public async Task<string> RemoveAsync(string typed, bool isDryRun, CancellationToken cancellationToken)
    {
        string country = Read(typed);
        string name = state.View.Fleet.Pools.Pools.GetValueOrDefault(country)?.Name ?? "";
        await updates.SendAsync(new Command { RemovePool = new RemovePool { Country = country } }, cancellationToken);
        return Answer(isDryRun, name.Length == 0 ? "Servers are ranked as at first." : $"{name} loses its records. The servers stay.");
    }

    private static string Answer(bool isDryRun, string outcome) =>
        isDryRun ? $"Nothing is changed yet. This would come: {outcome}" : outcome;

    private static string Read(string typed) => typed.Equals(All, StringComparison.OrdinalIgnoreCase) ? ""
        : CountryCodes.Of(typed) is { Length: > 0 } country ? country
        : throw new OperatorException($"{FleetRules.ToText(typed)} is no country. Take its two letters, such as de, or '{All}' for the fleet as a whole.");

    // The fleet's token reaches no other zone.
    private string NameIn(string typed) => DomainName.TryParse(typed, out string name) && DomainName.IsWithin(name, self.Zone) ? name
        : throw new OperatorException($"{FleetRules.ToText(typed)} is no name in {self.Zone}.");

    private static uint Number(int wanted) => wanted is >= 0 and <= FleetLimits.Nodes ? (uint)wanted
        : throw new OperatorException($"A number of servers is 0 to {FleetLimits.Nodes}.");

    private string Describe(SavePool save)
    {
        if (save.Country.Length == 0)
        {
            return $"Servers are ranked by {StrategyWords.Of(save.Strategy)}, where a country has no other word for it.";
        }

        string[] servers = [.. FleetPools.ServersOf(state.View.Fleet, Pool.From(save)).Select(node => node.Name)];
        string missing = save.Least > servers.Length && state.View.Fleet.Machines.Limits is null ? " Nothing is rented before the fleet knows where: 'nexaloak clouds FILE'." : "";
        string whom = save.ForUsers ? $", which users in {save.Country} reach" : "";
        return servers.Length > 0 ? $"{save.Name} shows {Words.List(servers)}{whom}.{missing}" : $"{save.Name} shows the servers in {save.Country} as soon as there are some.{missing}{PoolTable.Placeless(state.View.Fleet)}";
    }
}
