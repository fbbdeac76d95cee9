using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>Vultr's API, as far as instances and their addresses go. Each order makes one more.</summary>
internal sealed class VultrApi(Datacenter datacenter) : IVendorApi
{
    private const string Vendor = "vultr";
    private static readonly string[] Regions = ["ams", "fra", "waw"];
    private static readonly ImmutableSortedDictionary<string, decimal> Prices = ImmutableSortedDictionary<string, decimal>.Empty.Add("vc2-1c-1gb", 5m).Add("vc2-1c-2gb", 10m);

    /// <inheritdoc/>
    public string Root => "/vultr/v2";

    /// <inheritdoc/>
    public CloudAnswer Handle(CloudRequest request) => (request.Method, request.Segments) switch
    {
        ("GET", ["plans"]) => new CloudAnswer(200, new JsonObject
        {
            ["plans"] = new JsonArray([.. Prices.Select(plan => new JsonObject
            {
                ["id"] = plan.Key, ["monthly_cost"] = plan.Value, ["locations"] = new JsonArray([.. Regions.Select(region => JsonValue.Create(region))]),
            })]),
        }),
        ("GET", ["instances"]) => List(request),
        ("POST", ["instances"]) => Create(request),
        ("DELETE", ["instances", var id]) => Find(request, id) is { } machine ? Delete(machine) : Refuse(CloudRefusal.NotFound),
        ("GET", ["instances", var id, "ipv4"]) => Find(request, id) is { } machine
            ? new CloudAnswer(200, new JsonObject { ["ipv4s"] = new JsonArray([.. machine.MoreAddresses.Prepend(machine.Address).Select(DescribeAddress)]) })
            : Refuse(CloudRefusal.NotFound),
        ("POST", ["instances", var id, "ipv4"]) => Find(request, id) is { } machine
            ? new CloudAnswer(201, new JsonObject { ["ipv4"] = DescribeAddress(datacenter.AddAddress(machine)) })
            : Refuse(CloudRefusal.NotFound),
        _ => Refuse(CloudRefusal.NotFound),
    };

    /// <inheritdoc/>
    public CloudAnswer Refuse(CloudRefusal refusal) => refusal switch
    {
        CloudRefusal.Unauthorized => Error(401, "Invalid API token."),
        CloudRefusal.TooMany => Error(429, "Rate limit exceeded"),
        CloudRefusal.SoldOut => Error(400, "Server add failed: This plan is not available in the selected region"),
        CloudRefusal.Quota => Error(400, "Server add failed: You have reached the maximum number of active virtual machines for this account."),
        CloudRefusal.NotFound => Error(404, "Invalid instance."),
        _ => Error(400, "Invalid plan chosen."),
    };

    private static CloudAnswer Error(int status, string message) => new(status, new JsonObject { ["error"] = message, ["status"] = status });

    private static string IdOf(EmulatedMachine machine) => $"cb676a46-66fd-4dfb-b839-{machine.Number:d12}";

    private static EmulatedMachine? Find(CloudRequest request, string id) => request.Machines.FirstOrDefault(machine => IdOf(machine) == id);

    // The cursor is the number of a page, which nobody but this may know.
    private static CloudAnswer List(CloudRequest request)
    {
        string tag = request.Query["tag"].ToString();
        int page = int.TryParse(request.Query["cursor"].ToString().TrimEnd('='), out int number) ? number : 1;
        (IEnumerable<EmulatedMachine> part, int? next) = request.Part([.. request.Machines.Where(machine => tag.Length == 0 || machine.Labels.ContainsKey(tag))], page);
        return new CloudAnswer(200, new JsonObject
        {
            ["instances"] = new JsonArray([.. part.Select(Describe)]),
            ["meta"] = new JsonObject { ["total"] = request.Machines.Length, ["links"] = new JsonObject { ["next"] = next is null ? "" : $"{next}==", ["prev"] = "" } },
        });
    }

    private CloudAnswer Create(CloudRequest request)
    {
        if (!Prices.ContainsKey(request.Text("plan")) || !Regions.Contains(request.Text("region")))
        {
            return Refuse(CloudRefusal.Invalid);
        }

        EmulatedMachine machine = datacenter.Add(Vendor, request.Text("region"), (number, address) => new EmulatedMachine
        {
            Number = number,
            Vendor = Vendor,
            Name = request.Text("label"),
            Region = request.Text("region"),
            Size = request.Text("plan"),
            UserData = Encoding.UTF8.GetString(Convert.FromBase64String(request.Text("user_data"))),
            Labels = request.Body.GetProperty("tags").EnumerateArray().ToImmutableSortedDictionary(tag => tag.ToString(), _ => "", StringComparer.Ordinal),
            Address = address,
        });
        return new CloudAnswer(202, new JsonObject { ["instance"] = Describe(machine) });
    }

    private CloudAnswer Delete(EmulatedMachine machine)
    {
        datacenter.Remove(machine);
        return new CloudAnswer(204, null);
    }

    private static JsonObject Describe(EmulatedMachine machine) => new()
    {
        ["id"] = IdOf(machine),
        ["label"] = machine.Name,
        ["region"] = machine.Region,
        ["plan"] = machine.Size,
        ["main_ip"] = machine.IsRunning ? machine.Address : "0.0.0.0",
        ["status"] = machine.IsRunning ? "active" : "pending",
        ["power_status"] = "running",
        ["server_status"] = machine.IsRunning ? "ok" : "none",
        ["tags"] = new JsonArray([.. machine.Labels.Keys.Select(tag => JsonValue.Create(tag))]),
    };

    private static JsonObject DescribeAddress(string address) => new() { ["ip"] = address, ["netmask"] = "255.255.254.0", ["type"] = "secondary_ip" };
}
