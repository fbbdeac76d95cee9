using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Makes orders out of needs: chooses a region, a size and an image from what the providers offer now.</summary>
internal sealed class MachineOrders(
    TimeProvider time, CloudPlanReader plans, IEngineSupply engines, CloudPauses pauses, ProviderErrors errors)
{
    /// <summary>How long a server stays that leaves the domain: resolvers and apps keep an address for longer than its time to live, and sessions last.</summary>
    public static readonly TimeSpan UsualWait = TimeSpan.FromMinutes(10);

    /// <summary>A server leaves the fleet, after its users had time to go elsewhere.</summary>
    public static RemoveNode Leave(string server, TimeSpan wait, long nowUnixMs) => new() { Name = server, DueUnixMs = nowUnixMs + (long)wait.TotalMilliseconds };

    /// <summary>The command for an order. It identifies a replaced member by the Raft ID that it has in the given state.</summary>
    public static Command CommandFor(FleetData fleet, OrderMachine order) =>
        CommandKinds.IsAgreed(fleet, Command.KindOneofCase.OrderSuccessor) && fleet.Nodes.GetValueOrDefault(order.Replaces) is { } replaced
            ? new Command { OrderSuccessor = new OrderSuccessor { Order = order, ReplacesId = replaced.RaftId } }
            : new Command { OrderMachine = order };

    /// <summary>
    /// Makes an order for the best offer that is not paused and fits the limits. If the limits allow none, it makes one for the best offer,
    /// which <see cref="MachineGates"/> will refuse.
    /// </summary>
    /// <param name="fleet">The state to decide on.</param>
    /// <param name="need">What is needed.</param>
    /// <param name="clouds">Where it may come from.</param>
    /// <param name="only">The only place that will do; <c>null</c> for any.</param>
    /// <param name="cancellationToken">Ends the wait for the offers.</param>
    /// <exception cref="OperatorException">There is no offer at the moment, or the server would get no engine.</exception>
    public async Task<OrderMachine> PrepareAsync(
        FleetData fleet, MachineNeed need, IReadOnlyList<ICloud> clouds, string? only, CancellationToken cancellationToken)
    {
        if (!plans.Current.HasOwnSetUp && engines.WhyNewServerLacksEngine() is { } lack)
        {
            throw new OperatorException(lack);
        }

        // A retry keeps what an operator chose.
        clouds = need.After is { KeepsCloud: true } failed ? [.. clouds.Where(cloud => cloud.Name == failed.Cloud)] : clouds;
        only = need.After is { KeepsRegion: true } ? need.After.Region : only;
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        bool mayPriceMatter = MachineGates.WhyNotOrder(fleet, new OrderMachine { Replaces = need.Replaces }, now) is null;
        var skipped = new Dictionary<string, string>(StringComparer.Ordinal);
        OrderMachine? pastLimit = null;
        bool hasFailed = false;

        // In another country a successor is better than none.
        foreach ((ICloud cloud, string region) in Rank(need.Country).Union(need.Replaces.Length > 0 ? Rank("") : []))
        {
            if (Skips(cloud.Name) || Skips($"{cloud.Name}/{region}"))
            {
                continue;
            }

            try
            {
                foreach (ServerOffer offer in await ReadOffersAsync(fleet, cloud, region, cancellationToken).ConfigureAwait(false))
                {
                    if (Skips($"{cloud.Name}/{region}/{offer.Size}"))
                    {
                        continue;
                    }

                    OrderMachine order = OrderFor(need, cloud, region, offer);
                    if (!mayPriceMatter || MachineGates.WhyNotOrder(fleet, order, now) is null)
                    {
                        return order;
                    }

                    pastLimit ??= order;
                }
            }
            catch (CloudException failure)
            {
                CloudProbe.Report(errors, cloud.Name, failure);
                PauseOrders pause = await pauses.PauseAsync(cloud.Name, region, size: "", failure, cancellationToken).ConfigureAwait(false);
                (skipped[pause.Place], hasFailed) = (pause.Reason, true);
            }
        }

        return pastLimit
            ?? throw new OperatorException(WhyNone(need, skipped)) { Error = hasFailed ? ApiError.Unavailable : ApiError.Conflict };

        IEnumerable<(ICloud, string)> Rank(string country) => PlaceChooser.Rank(fleet, clouds, only, country, need);

        bool Skips(string place)
        {
            if (fleet.Machines.PauseOf(place, now) is { } pause)
            {
                skipped[place] = pause.Reason;
            }

            return skipped.ContainsKey(place);
        }
    }

    private static OrderMachine OrderFor(MachineNeed need, ICloud cloud, string region, ServerOffer offer) => new()
    {
        Id = need.Id,
        Cloud = cloud.Name,
        Region = region,
        Size = offer.Size,
        Image = offer.Image,
        MonthlyCents = (ulong)offer.MonthlyCents,
        Price = OfferPrices.Of(cloud, offer),
        Replaces = need.Replaces,
        Removes = need.Removes,
        After = need.After?.Id ?? "",
        KeepsCloud = need.After is { KeepsCloud: true },
        KeepsRegion = need.After is { KeepsRegion: true },
        Cause = FleetRules.ToText(need.Cause),
    };

    // The remedy comes before the providers' errors, because the state stores only the beginning of a long text.
    private static string WhyNone(MachineNeed need, Dictionary<string, string> skipped)
    {
        string country = need.Replaces.Length == 0 && need.Country.Length > 0 ? $" in {need.Country}" : "";
        return skipped.Count == 0
            ? $"The cloud config has no region{(country.Length > 0 ? country : " in a country that may have more servers")}. "
                + "Add one with 'nexaloak clouds set FILE', or change the country's limits with 'nexaloak dns countries'."
            : $"No provider is available{country} at the moment. Fix the errors and run 'nexaloak clouds resume', or add a region or a "
                + $"provider. {string.Join(' ', skipped.Select(one => $"{one.Key}: {Words.Sentence(one.Value)}"))}";
    }

    // An order without a size gets the first offer, so no other may be priced.
    private async Task<IEnumerable<ServerOffer>> ReadOffersAsync(
        FleetData fleet, ICloud cloud, string region, CancellationToken cancellationToken)
    {
        using var calls = new CloudDeadline(cloud, time, cancellationToken);
        IReadOnlyList<ServerOffer> offers = await calls.GetOffersAsync(region).ConfigureAwait(false);
        return CloudPauses.KnowsSizes(fleet) ? offers : offers.Take(1);
    }
}
