using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>DigitalOcean's API, as far as droplets and their addresses go. Each order makes one more.</summary>
internal sealed class DigitalOceanApi(Datacenter datacenter, FloatingAddresses addresses) : IVendorApi
{
    private const string Vendor = "digitalocean";
    private static readonly string[] Regions = ["ams3", "fra1", "nyc1"];
    private static readonly ImmutableSortedDictionary<string, decimal> Prices = ImmutableSortedDictionary<string, decimal>.Empty.Add("s-1vcpu-1gb", 6m).Add("s-1vcpu-2gb", 12m);
    private static readonly ImmutableSortedDictionary<string, string> NoLabels = ImmutableSortedDictionary<string, string>.Empty;

    /// <inheritdoc/>
    public string Root => "/digitalocean/v2";

    /// <inheritdoc/>
    public CloudAnswer Handle(CloudRequest request) => (request.Method, request.Segments) switch
    {
        ("GET", ["sizes"]) => new CloudAnswer(200, new JsonObject
        {
            ["sizes"] = new JsonArray([.. Prices.Select(size => new JsonObject
            {
                ["slug"] = size.Key, ["price_monthly"] = size.Value, ["available"] = true, ["regions"] = new JsonArray([.. Regions.Select(region => JsonValue.Create(region))]),
            })]),
        }),
        ("GET", ["droplets"]) => List(request, "droplets", Tagged(request), Describe),
        ("POST", ["droplets"]) => Create(request),
        ("DELETE", ["droplets", var id]) => Find(request, id) is { } machine ? Delete(machine) : Refuse(CloudRefusal.NotFound),
        ("GET", ["reserved_ips"]) => List(request, "reserved_ips", addresses.Of(Vendor), DescribeAddress),
        ("POST", ["reserved_ips"]) => Find(request, request.Text("droplet_id")) is { } machine
            ? machine.MoreAddresses.IsEmpty
                ? new CloudAnswer(202, new JsonObject { ["reserved_ip"] = DescribeAddress(addresses.Add(machine, NoLabels)) })
                : Error(422, "unprocessable_entity", "Droplet already has a reserved IP: a limit of one.")
            : Refuse(CloudRefusal.NotFound),
        ("DELETE", ["reserved_ips", var ip]) => Change(ip, address =>
            addresses.TryDelete(address) ? new CloudAnswer(204, null) : Error(422, "unprocessable_entity", "The reserved IP is assigned.")),
        ("POST", ["reserved_ips", var ip, "actions"]) when request.Text("type") == "unassign" => Change(ip, address =>
            addresses.HolderOf(address) is null
                ? Error(422, "unprocessable_entity", "The reserved IP is not assigned.")
                : ShowAction(201, addresses.Unassign(address))),
        ("GET", ["reserved_ips", _, "actions", var id]) when int.TryParse(id, out int action) => ShowAction(200, action),
        _ => Refuse(CloudRefusal.NotFound),
    };

    /// <inheritdoc/>
    public CloudAnswer Refuse(CloudRefusal refusal) => refusal switch
    {
        CloudRefusal.Unauthorized => Error(401, "Unauthorized", "Unable to authenticate you"),
        CloudRefusal.TooMany => Error(429, "too_many_requests", "API Rate limit exceeded."),
        CloudRefusal.SoldOut => Error(422, "unprocessable_entity", "Size is not available in this region."),
        CloudRefusal.Quota => Error(422, "unprocessable_entity", "creating this/these droplet(s) will exceed your droplet limit"),
        CloudRefusal.NotFound => Error(404, "not_found", "The resource you were accessing could not be found."),
        _ => Error(422, "unprocessable_entity", "You specified an invalid size for Droplet creation."),
    };

    private static CloudAnswer Error(int status, string id, string message) => new(status, new JsonObject { ["id"] = id, ["message"] = message });

    private static EmulatedMachine[] Tagged(CloudRequest request)
    {
        string tag = request.Query["tag_name"].ToString();
        return [.. request.Machines.Where(machine => tag.Length == 0 || machine.Labels.ContainsKey(tag))];
    }

    private static CloudAnswer List<T>(CloudRequest request, string key, T[] items, Func<T, JsonObject> describe)
    {
        int page = int.TryParse(request.Query["page"], out int number) ? number : 1;
        (IEnumerable<T> part, int? next) = request.Part(items, page);
        return new CloudAnswer(200, new JsonObject
        {
            [key] = new JsonArray([.. part.Select(describe)]),
            ["links"] = next is null ? []
                : new JsonObject { ["pages"] = new JsonObject { ["next"] = $"https://api.digitalocean.com/v2/{key}?page={next}" } },
        });
    }

    private static EmulatedMachine? Find(CloudRequest request, string id) => request.Machines.FirstOrDefault(machine => machine.Number.ToString(CultureInfo.InvariantCulture) == id);

    private CloudAnswer Create(CloudRequest request)
    {
        if (!Prices.ContainsKey(request.Text("size")) || !Regions.Contains(request.Text("region")))
        {
            return Refuse(CloudRefusal.Invalid);
        }

        EmulatedMachine machine = datacenter.Add(Vendor, request.Text("region"), (number, address) => new EmulatedMachine
        {
            Number = number,
            Vendor = Vendor,
            Name = request.Text("name"),
            Region = request.Text("region"),
            Size = request.Text("size"),
            UserData = request.Text("user_data"),
            Labels = request.Body.GetProperty("tags").EnumerateArray().ToImmutableSortedDictionary(tag => tag.ToString(), _ => "", StringComparer.Ordinal),
            Address = address,
        });
        return new CloudAnswer(202, new JsonObject { ["droplet"] = Describe(machine), ["links"] = new JsonObject() });
    }

    private CloudAnswer Delete(EmulatedMachine machine)
    {
        datacenter.Remove(machine);
        return new CloudAnswer(204, null);
    }

    private CloudAnswer Change(string ip, Func<FloatingAddress, CloudAnswer> change) =>
        Array.Find(addresses.Of(Vendor), one => one.Ip == ip) is not { } address ? Refuse(CloudRefusal.NotFound)
        : addresses.IsLocked(address) ? Error(422, "unprocessable_entity", "The reserved IP already has a pending event.")
        : change(address);

    private CloudAnswer ShowAction(int code, int id)
    {
        if (addresses.OutcomeOf(id) is not { } outcome)
        {
            return Refuse(CloudRefusal.NotFound);
        }

        string status = !outcome.IsCompleted ? "in-progress" : outcome.Result ? "completed" : "errored";
        var action = new JsonObject { ["id"] = id, ["type"] = "unassign_ip", ["status"] = status };
        return new CloudAnswer(code, new JsonObject { ["action"] = action });
    }

    private static JsonObject Describe(EmulatedMachine machine) => new()
    {
        ["id"] = machine.Number,
        ["name"] = machine.Name,
        ["status"] = machine.IsRunning ? "active" : "new",
        ["tags"] = new JsonArray([.. machine.Labels.Keys.Select(tag => JsonValue.Create(tag))]),
        ["networks"] = new JsonObject
        {
            ["v4"] = machine.IsRunning
                ? new JsonArray(
                    new JsonObject { ["ip_address"] = "10.110.0.2", ["type"] = "private" },
                    new JsonObject { ["ip_address"] = machine.Address, ["type"] = "public" })
                : [],
            ["v6"] = new JsonArray(),
        },
    };

    private JsonObject DescribeAddress(FloatingAddress address) => new()
    {
        ["ip"] = address.Ip,
        ["droplet"] = addresses.HolderOf(address) is { } machine ? Describe(machine) : null,
        ["locked"] = addresses.IsLocked(address),
    };
}
