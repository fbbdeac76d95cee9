using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>Hetzner Cloud's API, as far as servers and their addresses go. Names are unique.</summary>
internal sealed class HetznerApi(Datacenter datacenter, FloatingAddresses addresses) : IVendorApi
{
    private const string Vendor = "hetzner";
    private static readonly ImmutableSortedDictionary<string, string> Prices = ImmutableSortedDictionary<string, string>.Empty.Add("cx23", "4.1531").Add("cx33", "6.5331");
    private static readonly string[] Locations = ["fsn1", "nbg1", "hel1", "ash"];

    /// <inheritdoc/>
    public string Root => "/hetzner/v1";

    /// <inheritdoc/>
    public CloudAnswer Handle(CloudRequest request) => (request.Method, request.Segments) switch
    {
        ("GET", ["server_types"]) => ListSizes(request),
        ("GET", ["servers"]) => List(request, "servers", Matching(request, request.Machines, machine => machine.Labels), Describe),
        ("POST", ["servers"]) => Create(request),
        ("DELETE", ["servers", var id]) => Find(request, id) is { } machine ? Delete(machine) : Refuse(CloudRefusal.NotFound),
        ("GET", ["floating_ips"]) =>
            List(request, "floating_ips", Matching(request, addresses.Of(Vendor), one => one.Labels), DescribeAddress),
        ("POST", ["floating_ips"]) => Find(request, request.Text("server")) is { } machine
            ? new CloudAnswer(201, new JsonObject { ["floating_ip"] = DescribeAddress(addresses.Add(machine, LabelsOf(request))) })
            : Refuse(CloudRefusal.NotFound),
        ("DELETE", ["floating_ips", var id]) => Change(id, address =>
            addresses.TryDelete(address) ? new CloudAnswer(204, null) : Error(422, "must_be_unassigned", "Floating IP must be unassigned")),
        ("POST", ["floating_ips", var id, "actions", "unassign"]) => Change(id, address => ShowAction(201, addresses.Unassign(address))),
        ("GET", ["actions", var id]) when int.TryParse(id, out int action) => ShowAction(200, action),
        _ => Refuse(CloudRefusal.NotFound),
    };

    /// <inheritdoc/>
    public CloudAnswer Refuse(CloudRefusal refusal) => refusal switch
    {
        CloudRefusal.Unauthorized => Error(401, "unauthorized", "unable to authenticate"),
        CloudRefusal.TooMany => Error(429, "rate_limit_exceeded", "limit of 3600 requests per hour reached"),
        CloudRefusal.SoldOut => Error(412, "resource_unavailable", "error during placement"),
        CloudRefusal.Quota => Error(403, "resource_limit_exceeded", "server limit reached"),
        CloudRefusal.NotFound => Error(404, "not_found", "resource not found"),
        _ => Error(422, "invalid_input", "invalid input in field 'server_type'"),
    };

    private static CloudAnswer Error(int status, string code, string message) =>
        new(status, new JsonObject { ["error"] = new JsonObject { ["code"] = code, ["message"] = message, ["details"] = null } });

    private static CloudAnswer ListSizes(CloudRequest request)
    {
        JsonNode[] sizes =
        [
            .. Prices.Where(size => request.Query["name"] == size.Key).Select(size => new JsonObject
            {
                ["id"] = 1,
                ["name"] = size.Key,
                ["prices"] = new JsonArray([.. Locations.Select(location => new JsonObject
                {
                    ["location"] = location, ["price_monthly"] = new JsonObject { ["net"] = size.Value, ["gross"] = size.Value },
                })]),
            }),
        ];
        return new CloudAnswer(200, new JsonObject { ["server_types"] = new JsonArray(sizes) });
    }

    private static CloudAnswer List<T>(CloudRequest request, string key, T[] items, Func<T, JsonObject> describe)
    {
        int page = int.TryParse(request.Query["page"], out int number) ? number : 1;
        (IEnumerable<T> part, int? next) = request.Part(items, page);
        return new CloudAnswer(200, new JsonObject
        {
            [key] = new JsonArray([.. part.Select(describe)]),
            ["meta"] = new JsonObject { ["pagination"] = new JsonObject { ["page"] = page, ["next_page"] = next, ["total_entries"] = items.Length } },
        });
    }

    private static T[] Matching<T>(CloudRequest request, IEnumerable<T> items, Func<T, ImmutableSortedDictionary<string, string>> labels)
    {
        string[] selector = request.Query["label_selector"].ToString().Split("==");
        return [.. items.Where(item => selector.Length != 2 || labels(item).GetValueOrDefault(selector[0]) == selector[1])];
    }

    private static EmulatedMachine? Find(CloudRequest request, string id) => request.Machines.FirstOrDefault(machine => machine.Number.ToString(CultureInfo.InvariantCulture) == id);

    private CloudAnswer Create(CloudRequest request)
    {
        string name = request.Text("name");
        if (datacenter.Machines.Any(machine => machine.Vendor == Vendor && machine.Name == name))
        {
            return Error(409, "uniqueness_error", "server name is already used");
        }

        if (!Prices.ContainsKey(request.Text("server_type")) || !Locations.Contains(request.Text("location")))
        {
            return Refuse(CloudRefusal.Invalid);
        }

        EmulatedMachine machine = datacenter.Add(Vendor, request.Text("location"), (number, address) => new EmulatedMachine
        {
            Number = number,
            Vendor = Vendor,
            Name = name,
            Region = request.Text("location"),
            Size = request.Text("server_type"),
            UserData = request.Text("user_data"),
            Labels = LabelsOf(request),
            Address = address,
        });
        return new CloudAnswer(201, new JsonObject { ["server"] = Describe(machine), ["action"] = new JsonObject { ["status"] = "running" }, ["root_password"] = null });
    }

    private CloudAnswer Delete(EmulatedMachine machine)
    {
        datacenter.Remove(machine);
        var action = new JsonObject { ["id"] = machine.Number, ["command"] = "delete_server", ["status"] = "running" };
        return new CloudAnswer(200, new JsonObject { ["action"] = action });
    }

    private CloudAnswer Change(string id, Func<FloatingAddress, CloudAnswer> change) =>
        Array.Find(addresses.Of(Vendor), one => $"{one.Id}" == id) is not { } address ? Refuse(CloudRefusal.NotFound)
        : addresses.IsLocked(address) ? Error(423, "locked", "there is already an action running for this Floating IP")
        : change(address);

    private CloudAnswer ShowAction(int code, int id)
    {
        if (addresses.OutcomeOf(id) is not { } outcome)
        {
            return Refuse(CloudRefusal.NotFound);
        }

        string status = !outcome.IsCompleted ? "running" : outcome.Result ? "success" : "error";
        JsonObject? error = status == "error" ? new JsonObject { ["code"] = "action_failed", ["message"] = "Action failed" } : null;
        var action = new JsonObject { ["id"] = id, ["command"] = "unassign_floating_ip", ["status"] = status, ["error"] = error };
        return new CloudAnswer(code, new JsonObject { ["action"] = action });
    }

    private static ImmutableSortedDictionary<string, string> LabelsOf(CloudRequest request) =>
        request.Body.TryGetProperty("labels", out JsonElement labels)
            ? labels.EnumerateObject().ToImmutableSortedDictionary(one => one.Name, one => one.Value.ToString(), StringComparer.Ordinal)
            : ImmutableSortedDictionary<string, string>.Empty;

    private static JsonObject DescribeLabels(ImmutableSortedDictionary<string, string> labels) =>
        new(labels.Select(label => KeyValuePair.Create(label.Key, (JsonNode?)label.Value)));

    private static JsonObject Describe(EmulatedMachine machine)
    {
        return new JsonObject
        {
            ["id"] = machine.Number,
            ["name"] = machine.Name,
            ["status"] = machine.IsRunning ? "running" : "initializing",
            ["labels"] = DescribeLabels(machine.Labels),
            ["public_net"] = new JsonObject { ["ipv4"] = new JsonObject { ["ip"] = machine.Address, ["blocked"] = false }, ["floating_ips"] = new JsonArray() },
        };
    }

    private JsonObject DescribeAddress(FloatingAddress address) => new()
    {
        ["id"] = address.Id, ["ip"] = address.Ip, ["type"] = "ipv4", ["server"] = addresses.HolderOf(address)?.Number, ["blocked"] = false,
        ["labels"] = DescribeLabels(address.Labels),
    };
}
