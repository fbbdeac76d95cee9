using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Countries;

/// <summary>Changes the DNS names and settings of countries.</summary>
internal sealed class CountryService(FleetRequests requests, FleetUpdates updates, NodeDescription self, TimeProvider time)
{
    /// <summary>Reads the name of a strategy.</summary>
    /// <exception cref="OperatorException">There is no such strategy.</exception>
    public static Strategy ParseStrategy(string name) =>
        StrategyWords.TryParse(name, out Strategy strategy)
            ? strategy
            : throw OperatorException.Invalid(
                $"There is no strategy {FleetRules.ToText(name)}. Use one of {string.Join(", ", StrategyWords.All)}."
            );

    /// <summary>Adds a country, or changes it.</summary>
    public async Task<CountryResponse> UpdateAsync(CountryRequest request, CancellationToken cancellationToken)
    {
        string country = ParseCountry(request.Country);
        string domain = requests.Fleet.MainName(self.Domain);
        var patch = new PatchPool { Country = country, DefaultName = country.Length == 0 ? "" : $"{country}.{domain}" };
        (request.Clears(nameof(request.Name)) ? patch.DefaultName : null).IfGiven(value => patch.Name = value);
        request.Name.IfGiven(value => patch.Name = ParseName(value));
        (request.Clears(nameof(request.MinServers)) ? 0 : request.MinServers).IfGiven(value => patch.Least = ParseCount(value));
        (request.Clears(nameof(request.MaxServers)) ? 0 : request.MaxServers).IfGiven(value => patch.Most = ParseCount(value));
        (request.Clears(nameof(request.ForUsers)) ? false : request.ForUsers).IfGiven(value => patch.ForUsers = value);
        (request.Clears(nameof(request.Strategy)) ? StrategyWords.Of(Strategy.Unspecified) : request.Strategy).IfGiven(value =>
            patch.Strategy = ParseStrategy(value)
        );
        await updates.SendAsync(new Command { PatchPool = patch }, cancellationToken).ConfigureAwait(false);
        return Get(country);
    }

    /// <summary>Removes a country's name and settings, and returns them.</summary>
    public async Task<CountryResponse> DeleteAsync(string code, CancellationToken cancellationToken)
    {
        string country = ParseCountry(code);
        CountryResponse before = Get(country);
        await updates.SendAsync(new Command { RemovePool = new RemovePool { Country = country } }, cancellationToken).ConfigureAwait(false);
        return before;
    }

    private static string ParseCountry(string code) =>
        code.Equals(CountryMapping.All, StringComparison.OrdinalIgnoreCase) ? ""
        : CountryCodes.Of(code) is { Length: > 0 } country ? country
        : throw OperatorException.Invalid(
            $"{FleetRules.ToText(code)} is not a country code. Use two letters, such as de, or '{CountryMapping.All}' for the whole fleet."
        );

    private static uint ParseCount(int count) =>
        count is >= 0 and <= FleetLimits.Nodes
            ? (uint)count
            : throw OperatorException.Invalid($"The number of servers must be 0 to {FleetLimits.Nodes}.");

    // The fleet's token may reach no other zone.
    private string ParseName(string text) =>
        DomainName.TryParse(text, out string name) && Parents.Any(parent => DomainName.IsWithin(name, parent))
            ? name
            : throw OperatorException.Invalid(
                $"{FleetRules.ToText(text)} is not a valid name "
                    + $"{(requests.Fleet.HasLeftZone(self.Zone) ? "" : $"in the zone {self.Zone}, or ")}below one of the fleet's names."
            );

    private IEnumerable<string> Parents =>
        requests.Fleet.HasLeftZone(self.Zone) ? requests.Fleet.CommonNames : requests.Fleet.CommonNames.Append(self.Zone);

    private CountryResponse Get(string country) =>
        CountryMapping.ToResponse(requests.Fleet, country, time.GetUtcNow().ToUnixTimeMilliseconds());
}
