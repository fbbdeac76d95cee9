using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Providers.Clouds.Vultr;

/// <summary>Vultr. It makes a server for each order, however often that comes: only its tags tell which one there is already.</summary>
internal sealed class VultrCloud(string name, string cluster, Uri api, string token, IReadOnlyList<string> regions, string size, int image, HttpClient http) : ICloud
{
    // What an instance shows before it has an address.
    private const string NoAddress = "0.0.0.0";

    private readonly CloudConnection _connection = new(name, api, token, http, Judge);

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public string Account => _connection.Account;

    /// <inheritdoc/>
    public IReadOnlyList<string> Regions => regions;

    /// <inheritdoc/>
    public bool HasFurtherAddresses => true;

    /// <inheritdoc/>
    public async Task<long> GetMonthlyCentsAsync(string region, CancellationToken cancellationToken)
    {
        VultrPlans plans = await _connection.GetAsync("plans?per_page=500", VultrJson.Default.VultrPlans, cancellationToken).ConfigureAwait(false);
        return plans.Plans.FirstOrDefault(plan => plan.Id == size) is { } found && found.Locations?.Contains(region) is not false
            ? (long)Math.Ceiling(found.MonthlyCost * 100)
            : throw new CloudException(CloudFailure.Invalid, $"{name} has no servers of size {size} in {region}");
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<RentedServer>> ListAsync(CancellationToken cancellationToken)
    {
        var servers = new List<RentedServer>();
        string? cursor = "";
        while (cursor is not null)
        {
            string path = $"instances?tag={CloudMark.Cluster}-{cluster}&per_page=500&cursor={Uri.EscapeDataString(cursor)}";
            VultrInstances answer = await _connection.GetAsync(path, VultrJson.Default.VultrInstances, cancellationToken).ConfigureAwait(false);
            servers.AddRange(answer.Instances.Where(instance => CloudMark.HasCluster(CloudMark.Listed(instance.Tags, name), cluster)).Select(Describe));
            cursor = string.IsNullOrEmpty(answer.Meta.Links.Next) ? null : answer.Meta.Links.Next;
        }

        return servers;
    }

    /// <inheritdoc/>
    public async Task<RentedServer> CreateAsync(ServerOrder order, CancellationToken cancellationToken)
    {
        var body = new JsonObject
        {
            ["region"] = order.Region,
            ["plan"] = size,
            ["os_id"] = image,
            ["label"] = order.Name,
            ["hostname"] = order.Name,
            ["user_data"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(order.UserData)),
            ["tags"] = new JsonArray($"{CloudMark.Cluster}-{cluster}", $"{CloudMark.Order}-{order.Id}"),
            ["backups"] = "disabled",
        };
        VultrInstance made = (await _connection.PostAsync("instances", body, VultrJson.Default.VultrInstanceReply, cancellationToken)
            .ConfigureAwait(false)).Instance;
        return CloudMark.HasCluster(made.Tags, cluster) && CloudMark.OrderIn(made.Tags) == order.Id
            ? Describe(made)
            : throw CloudMark.Missing(name, $"server {made.Id}");
    }

    /// <inheritdoc/>
    public Task DeleteAsync(RentedServer server, CancellationToken cancellationToken) => _connection.DeleteAsync($"instances/{server.Id}", cancellationToken);

    /// <inheritdoc/>
    public async Task<string> AddAddressAsync(RentedServer server, IReadOnlyCollection<string> known, CancellationToken cancellationToken)
    {
        VultrAddresses addresses = await _connection.GetAsync($"instances/{server.Id}/ipv4?per_page=100", VultrJson.Default.VultrAddresses, cancellationToken).ConfigureAwait(false);
        if (addresses.Items.FirstOrDefault(address => !known.Contains(address.Ip) && address.Ip != server.Address) is { } added)
        {
            return added.Ip;
        }

        // By default the server would be started anew for it.
        var body = new JsonObject { ["reboot"] = false };
        return (await _connection.PostAsync($"instances/{server.Id}/ipv4", body, VultrJson.Default.VultrAddressReply, cancellationToken).ConfigureAwait(false)).Address.Ip;
    }

    private static RentedServer Describe(VultrInstance instance) => new(
        instance.Id,
        CloudMark.OrderIn(instance.Tags),
        instance.MainIp is null or NoAddress ? "" : instance.MainIp,
        instance is { Status: "active", PowerStatus: "running", ServerStatus: "ok" })
    {
        Name = instance.Label ?? "",
    };

    // What is wrong stands in words only.
    private static (CloudFailure? Failure, string Reason) Judge(HttpStatusCode status, JsonElement body)
    {
        string message = body.TryGetProperty("error", out JsonElement text) ? text.ToString() : "";
        bool Says(string word) => message.Contains(word, StringComparison.OrdinalIgnoreCase);
        return (status is not (HttpStatusCode.BadRequest or HttpStatusCode.Forbidden) ? null
            : Says("not available") || Says("unavailable") || Says("sold out") ? CloudFailure.SoldOut
            : Says("maximum") || Says("limit") ? CloudFailure.Quota
            : null, message);
    }
}
