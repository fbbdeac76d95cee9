using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace NexaLoak.Orchestrator.Providers.Clouds.Hetzner;

/// <summary>Hetzner Cloud. Names are unique in a project there, so that an order which is sent twice makes one server.</summary>
internal sealed class HetznerCloud(string name, string cluster, Uri api, string token, IReadOnlyList<string> regions, string size, string image, HttpClient http) : ICloud
{
    private const string NameLabel = "nexaloak-server";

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
        HetznerSizes sizes = await _connection.GetAsync($"server_types?name={Uri.EscapeDataString(size)}", HetznerJson.Default.HetznerSizes, cancellationToken).ConfigureAwait(false);
        string? gross = sizes.ServerTypes.SelectMany(found => found.Prices).FirstOrDefault(price => price.Location == region)?.PriceMonthly.Gross;
        return decimal.TryParse(gross, NumberStyles.Number, CultureInfo.InvariantCulture, out decimal price)
            ? (long)Math.Ceiling(price * 100)
            : throw new CloudException(CloudFailure.Invalid, $"{name} has no servers of size {size} in {region}");
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<RentedServer>> ListAsync(CancellationToken cancellationToken)
    {
        var servers = new List<RentedServer>();
        for (int? page = 1; page is { } number;)
        {
            string path = string.Create(CultureInfo.InvariantCulture, $"servers?label_selector={CloudMark.Cluster}%3D%3D{cluster}&per_page=50&page={number}");
            HetznerServers answer = await _connection.GetAsync(path, HetznerJson.Default.HetznerServers, cancellationToken).ConfigureAwait(false);
            servers.AddRange(answer.Servers.Where(server => server.Status != "deleting" && IsOurs(CloudMark.Listed(server.Labels, name))).Select(Describe));
            page = answer.Meta.Pagination.NextPage;
        }

        return servers;
    }

    /// <inheritdoc/>
    public async Task<RentedServer> CreateAsync(ServerOrder order, CancellationToken cancellationToken)
    {
        var body = new JsonObject
        {
            ["name"] = $"nexaloak-{order.Id}",
            ["server_type"] = size,
            ["image"] = image,
            ["location"] = order.Region,
            ["user_data"] = order.UserData,
            ["labels"] = new JsonObject { [CloudMark.Cluster] = cluster, [CloudMark.Order] = order.Id, [NameLabel] = order.Name },
            ["start_after_create"] = true,
        };
        HetznerServerReply reply =
            await _connection.PostAsync("servers", body, HetznerJson.Default.HetznerServerReply, cancellationToken).ConfigureAwait(false);
        return IsOurs(reply.Server.Labels, order.Id) ? Describe(reply.Server) : throw CloudMark.Missing(name, $"server {reply.Server.Id}");
    }

    /// <inheritdoc/>
    public async Task DeleteAsync(RentedServer server, CancellationToken cancellationToken)
    {
        // Such an address costs on without its server.
        foreach (HetznerAddress address in await ListAddressesAsync(server, cancellationToken).ConfigureAwait(false))
        {
            if (address.Server is not null)
            {
                await UnassignAsync(address, cancellationToken).ConfigureAwait(false);
            }

            await _connection.DeleteAsync(string.Create(CultureInfo.InvariantCulture, $"floating_ips/{address.Id}"), cancellationToken).ConfigureAwait(false);
        }

        await _connection.DeleteAsync($"servers/{server.Id}", HetznerJson.Default.HetznerActionReply, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<string> AddAddressAsync(RentedServer server, IReadOnlyCollection<string> known, CancellationToken cancellationToken)
    {
        IReadOnlyList<HetznerAddress> addresses = await ListAddressesAsync(server, cancellationToken).ConfigureAwait(false);
        if (addresses.FirstOrDefault(address => !known.Contains(address.Ip)) is { } added)
        {
            return added.Ip;
        }

        var body = new JsonObject
        {
            ["type"] = "ipv4",
            ["server"] = long.Parse(server.Id, CultureInfo.InvariantCulture),
            ["labels"] = new JsonObject { [CloudMark.Cluster] = cluster, [CloudMark.Order] = server.Order },
        };
        HetznerAddress made = (await _connection.PostAsync("floating_ips", body, HetznerJson.Default.HetznerAddressReply, cancellationToken)
            .ConfigureAwait(false)).FloatingIp;
        return IsOurs(made.Labels, server.Order) ? made.Ip : throw CloudMark.Missing(name, $"the address {made.Ip}");
    }

    // An address that is assigned to another server is in use there, whatever its labels say.
    private async Task<IReadOnlyList<HetznerAddress>> ListAddressesAsync(RentedServer server, CancellationToken cancellationToken)
    {
        var addresses = new List<HetznerAddress>();
        for (int? page = 1; page is { } number;)
        {
            string path = $"floating_ips?label_selector={CloudMark.Order}%3D%3D{server.Order}&per_page=50&page={number}";
            HetznerAddresses answer =
                await _connection.GetAsync(path, HetznerJson.Default.HetznerAddresses, cancellationToken).ConfigureAwait(false);
            addresses.AddRange(answer.FloatingIps.Where(address => IsOurs(CloudMark.Listed(address.Labels, name), server.Order)
                && (address.Server is not { } holder || holder.ToString(CultureInfo.InvariantCulture) == server.Id)));
            page = answer.Meta.Pagination.NextPage;
        }

        return addresses;
    }

    private async Task UnassignAsync(HetznerAddress address, CancellationToken cancellation)
    {
        JsonTypeInfo<HetznerActionReply> type = HetznerJson.Default.HetznerActionReply;
        HetznerActionReply reply =
            await _connection.PostAsync($"floating_ips/{address.Id}/actions/unassign", [], type, cancellation).ConfigureAwait(false);
        reply = await _connection
            .PollAsync(reply, $"actions/{reply.Action.Id}", type, now => now.Action.Status == "running", cancellation)
            .ConfigureAwait(false);
        if (reply.Action.Status != "success")
        {
            string reason = reply.Action.Error?.Message ?? $"the action's status is '{reply.Action.Status}'";
            throw new CloudException(CloudFailure.Transient, $"{name} has not unassigned {address.Ip}: {reason}");
        }
    }

    private bool IsOurs(IReadOnlyDictionary<string, string>? labels) => labels?.GetValueOrDefault(CloudMark.Cluster) == cluster;

    private bool IsOurs(IReadOnlyDictionary<string, string>? labels, string order) =>
        IsOurs(labels) && labels?.GetValueOrDefault(CloudMark.Order) == order;

    private static RentedServer Describe(HetznerServer server) => new(
        server.Id.ToString(CultureInfo.InvariantCulture), server.Labels?.GetValueOrDefault(CloudMark.Order) ?? "",
        server.PublicNet?.Ipv4?.Ip ?? "", server.Status == "running")
    {
        Name = server.Labels?.GetValueOrDefault(NameLabel) ?? "",
    };

    // The documented codes; their HTTP statuses have changed before. A name that is taken is a server that was made a moment ago.
    private static (CloudFailure? Failure, string Reason) Judge(HttpStatusCode status, JsonElement body)
    {
        if (!body.TryGetProperty("error", out JsonElement error) || error.ValueKind != JsonValueKind.Object)
        {
            return (null, "");
        }

        CloudFailure? failure = Text(error, "code") switch
        {
            "resource_unavailable" or "placement_error" => CloudFailure.SoldOut,
            "resource_limit_exceeded" => CloudFailure.Quota,
            "unauthorized" or "forbidden" or "token_readonly" => CloudFailure.Unauthorized,
            "rate_limit_exceeded" or "conflict" or "locked" => CloudFailure.Busy,
            "uniqueness_error" or "maintenance" or "server_error" or "service_error" or "timeout" or "bad_gateway" => CloudFailure.Transient,
            "invalid_input" or "not_found" => CloudFailure.Invalid,
            _ => null,
        };
        return (failure, Text(error, "message"));
    }

    private static string Text(JsonElement element, string key) => element.TryGetProperty(key, out JsonElement value) ? value.ToString() : "";
}
