using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Tests.Acceptance;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>A fleet of a0c6518 keeps its provisioned server and its mesh, and its observer keeps x1 banned.</summary>
[Platform("Linux")]
[FaultCampaign]
internal sealed partial class ProvisionedFleetTests() : SandboxedFleetTests("a0c6518", "provisioned/fleet.tar.gz")
{
    // The stored cloud config calls /run/released/fleet/provider. The mesh needs a network namespace for each server, and
    // the bridge needs its own, or the firewall of n1 would filter the traffic between the exits.
    private const string Network = """
        mkdir /run/released
        ln -s "$0" /run/released/fleet
        ip netns add switch
        ip -n switch link add ports up type bridge
        ip link add lan up type veth peer name n1 netns switch
        ip -n switch link set n1 master ports up
        ip address add 203.0.113.1/24 dev lan
        ip route add default dev lan
        attach() {
            ip netns add "$1"
            ip -n switch link add "$1" master ports up type veth peer name wire netns "$1"
            ip -n "$1" link set lo up
            ip -n "$1" link set wire up
            ip -n "$1" address add "$2/24" dev wire
            ip -n "$1" route add default via 203.0.113.1
        }
        attach x1 203.0.113.2
        attach cloud-1 203.0.113.11
        """;

    // The stored observer is a URL on port 80. A ban ends an hour after its last report, so it must go on reporting x1 as unreachable.
    private const string Observer = """
        import http.server, re
        class Observer(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.end_headers()
                self.wfile.write(b"0" if re.search(r"203\.0\.113\.2(?!\d)", self.path) else b"1")
        http.server.ThreadingHTTPServer(("127.0.0.1", 80), Observer).serve_forever()
        """;

    [SetUp]
    public async Task StartFleet()
    {
        await RequireAsync("wg", "nft");
        await Sandbox.OutputOfAsync("sh", "-ec", Network, Files.PathOf(""));
        Sandbox.Start("python3", "-c", Observer);
        await HoldsAsync("the observer answers", async () => await CurlAsync("http://127.0.0.1/") == "1");
        await ServeAsync(Current, "n1", "x1", "cloud-1");
    }

    [Test]
    public async Task Answers_and_metrics_keep_their_names_after_the_upgrade()
    {
        await AssertIntactAsync();
        await RunAsync("n1", "upgrade finish");
        await ServeAsync(Current, "n1");
        await AssertIntactAsync();

        foreach ((string route, JsonNode? stored) in ReleasedVersions.JsonOf(Version, "provisioned/answers.json").AsObject())
        {
            await SettlesAsync(route, async () => JsonCompatibility.Losses(stored, await GetAsync("n1", route), key => key == "name"));
        }

        string[] metrics = await File.ReadAllLinesAsync(ReleasedVersions.PathOf(Version, "provisioned/metrics.txt"));
        await SettlesAsync("missing metrics", async () => metrics.Except(NamesIn(await CurlAsync("http://127.0.0.1:7480/metrics"))));
    }

    [Test]
    public async Task The_voter_is_rolled_back_while_the_exits_stay_upgraded()
    {
        await AssertIntactAsync();
        await ServeAsync(OwnProgram.In(await ReleasedProgram.BuildAsync(Version)), "n1");
        await AssertIntactAsync();
    }

    protected override string[] PrefixFor(string node) => node == "n1" ? [] : ["ip", "netns", "exec", node];

    // Each metric's name alone, and with each of its labels.
    private static IEnumerable<string> NamesIn(string metrics) =>
        from sample in Sample().Matches(metrics)
        from label in sample.Groups["label"].Captures.Select(capture => $" {capture.Value}").Append("")
        select sample.Groups["name"].Value + label;

    [GeneratedRegex("""^(?<name>\w+)([{,](?<label>\w+)="[^"]*")*""", RegexOptions.Multiline)]
    private static partial Regex Sample();

    private async Task AssertIntactAsync()
    {
        await ServesAsync("203.0.113.11", await IdOfAsync("n1", "anna"));
        await PublishesAsync("203.0.113.1", "203.0.113.11");
        await HoldsAsync("the mesh reaches all", async () => (await Sandbox.RunAsync(CommandAt("n1", "mesh send hello"))).ExitCode == 0);
        await HoldsAsync("x1 is banned", async () => (await GetAsync("n1", "status"))["servers"]!.AsArray()
            .Any(server => ((string)server!["id"]!, (string)server["state"]!) == ("x1", "banned")));
        JsonArray rented = (await GetAsync("n1", "status"))["rented"]!.AsArray();
        Assert.That(rented.Select(server => $"{server!["name"]} {server["stage"]}"), Is.EqualTo(["cloud-1 serving"]));

        string calls = Files.PathOf("provider.calls");
        await Eventually.Holds(() => File.Exists(calls), "the leader lists the provider's servers");
        Assert.That(await File.ReadAllLinesAsync(calls), Is.All.EqualTo("list"), "no server is created or deleted");
        File.Delete(calls);
    }
}
