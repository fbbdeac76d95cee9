using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace NexaLoak.Orchestrator.Providers.Clouds.DigitalOcean;

/// <summary>DigitalOcean. It makes a server for each order, however often that comes: only its tags tell which one there is already.</summary>
internal sealed class DigitalOceanCloud(string name, string cluster, Uri api, string token, IReadOnlyList<string> regions, string size, string image, HttpClient http) : ICloud
{
    private readonly CloudConnection _connection = new(name, api, token, http, Judge);

    // Reserved IPs have no tags. Once one is unassigned, only this map to its droplet and the fleet's record show whose it is.
    private readonly ConcurrentDictionary<string, string> _releasing = new(StringComparer.Ordinal);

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
        DropletSizes sizes = await _connection.GetAsync("sizes?per_page=200", DigitalOceanJson.Default.DropletSizes, cancellationToken).ConfigureAwait(false);
        return sizes.Sizes.FirstOrDefault(one => one.Slug == size) is { } found && found.Regions?.Contains(region) is not false
            ? (long)Math.Ceiling(found.PriceMonthly * 100)
            : throw new CloudException(CloudFailure.Invalid, $"{name} has no servers of size {size} in {region}");
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<RentedServer>> ListAsync(CancellationToken cancellationToken)
    {
        var servers = new List<RentedServer>();
        for (int page = 1; ; page++)
        {
            string path = string.Create(CultureInfo.InvariantCulture, $"droplets?tag_name={CloudMark.Cluster}-{cluster}&per_page=200&page={page}");
            Droplets answer = await _connection.GetAsync(path, DigitalOceanJson.Default.Droplets, cancellationToken).ConfigureAwait(false);
            servers.AddRange(answer.Items.Where(droplet => CloudMark.HasCluster(CloudMark.Listed(droplet.Tags, name), cluster)).Select(Describe));
            if (string.IsNullOrEmpty(answer.Links?.Pages?.Next))
            {
                return servers;
            }
        }
    }

    /// <inheritdoc/>
    public async Task<RentedServer> CreateAsync(ServerOrder order, CancellationToken cancellationToken)
    {
        var body = new JsonObject
        {
            ["name"] = order.Name,
            ["region"] = order.Region,
            ["size"] = size,
            ["image"] = image,
            ["user_data"] = order.UserData,
            ["tags"] = new JsonArray($"{CloudMark.Cluster}-{cluster}", $"{CloudMark.Order}-{order.Id}"),
        };
        Droplet made = (await _connection.PostAsync("droplets", body, DigitalOceanJson.Default.DropletReply, cancellationToken)
            .ConfigureAwait(false)).Droplet;
        return CloudMark.HasCluster(made.Tags, cluster) && CloudMark.OrderIn(made.Tags) == order.Id
            ? Describe(made)
            : throw CloudMark.Missing(name, $"server {made.Id}");
    }

    /// <inheritdoc/>
    public async Task DeleteAsync(RentedServer server, CancellationToken cancellationToken)
    {
        // Such an address costs as soon as it has no server.
        foreach (ReservedIp address in await ListAddressesAsync(server, cancellationToken).ConfigureAwait(false))
        {
            await ReleaseAsync(server, address, cancellationToken).ConfigureAwait(false);
        }

        await _connection.DeleteAsync($"droplets/{server.Id}", cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<string> AddAddressAsync(RentedServer server, IReadOnlyCollection<string> known, CancellationToken cancellationToken)
    {
        IReadOnlyList<ReservedIp> addresses = await ListAddressesAsync(server, cancellationToken).ConfigureAwait(false);
        if (addresses.FirstOrDefault(address => address.Droplet is not null && !known.Contains(address.Ip)) is { } added)
        {
            return added.Ip;
        }

        // A server has one at a time.
        foreach (ReservedIp old in addresses)
        {
            await ReleaseAsync(server, old, cancellationToken).ConfigureAwait(false);
        }

        var body = new JsonObject { ["droplet_id"] = long.Parse(server.Id, CultureInfo.InvariantCulture) };
        return (await _connection.PostAsync("reserved_ips", body, DigitalOceanJson.Default.ReservedIpReply, cancellationToken).ConfigureAwait(false)).ReservedIp.Ip;
    }

    private async Task<IReadOnlyList<ReservedIp>> ListAddressesAsync(RentedServer server, CancellationToken cancellationToken)
    {
        var addresses = new List<ReservedIp>();
        for (int page = 1; ; page++)
        {
            ReservedIps answer = await _connection
                .GetAsync($"reserved_ips?per_page=200&page={page}", DigitalOceanJson.Default.ReservedIps, cancellationToken)
                .ConfigureAwait(false);
            addresses.AddRange(answer.Items.Where(address => address.Droplet is { } droplet
                ? droplet.Id.ToString(CultureInfo.InvariantCulture) == server.Id
                : address.Ip == server.RecordedAddress || _releasing.GetValueOrDefault(address.Ip) == server.Id));
            if (string.IsNullOrEmpty(answer.Links?.Pages?.Next))
            {
                return addresses;
            }
        }
    }

    private async Task ReleaseAsync(RentedServer server, ReservedIp address, CancellationToken cancellation)
    {
        string path = $"reserved_ips/{address.Ip}";
        if (address.Droplet is not null)
        {
            _releasing[address.Ip] = server.Id;
            JsonTypeInfo<ReservedIpActionReply> type = DigitalOceanJson.Default.ReservedIpActionReply;
            var body = new JsonObject { ["type"] = "unassign" };
            ReservedIpActionReply reply = await _connection.PostAsync($"{path}/actions", body, type, cancellation).ConfigureAwait(false);
            reply = await _connection
                .PollAsync(reply, $"{path}/actions/{reply.Action?.Id}", type, now => now.Action?.Status == "in-progress", cancellation)
                .ConfigureAwait(false);
            if (reply.Action?.Status != "completed")
            {
                throw new CloudException(
                    CloudFailure.Transient, $"{name} has not unassigned {address.Ip}: the action's status is '{reply.Action?.Status}'");
            }
        }

        await _connection.DeleteAsync(path, cancellation).ConfigureAwait(false);
        _releasing.TryRemove(address.Ip, out _);
    }

    private static RentedServer Describe(Droplet droplet) => new(
        droplet.Id.ToString(CultureInfo.InvariantCulture),
        CloudMark.OrderIn(droplet.Tags),
        droplet.Networks?.V4?.FirstOrDefault(address => address.Type == "public")?.IpAddress ?? "",
        droplet.Status == "active")
    {
        Name = droplet.Name ?? "",
    };

    // What is wrong stands in words only.
    private static (CloudFailure? Failure, string Reason) Judge(HttpStatusCode status, JsonElement body)
    {
        string message = body.TryGetProperty("message", out JsonElement text) ? text.ToString() : "";
        bool Says(string word) => message.Contains(word, StringComparison.OrdinalIgnoreCase);
        return (status != HttpStatusCode.UnprocessableEntity ? null
            : Says("limit") ? CloudFailure.Quota
            : Says("not available") || Says("unavailable") || Says("sold out") ? CloudFailure.SoldOut
            : Says("pending event") ? CloudFailure.Busy
            : CloudFailure.Invalid, message);
    }
}
