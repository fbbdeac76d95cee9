using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.EtherGuard;

/// <summary>The manage API as programs use it that were written for EtherGuard's. The lines with curl are those of its documentation.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
public sealed class ManageApiTests
{
    private const string Passwords = """
        Passwords:
          ShowState: passwd_showstate
          AddPeer: passwd_addpeer
          DelPeer: passwd_delpeer
          UpdatePeer: passwd_updatepeer
          UpdateSuper: passwd_updatesuper
        """;

    private const string Settings = $"{Passwords}\nPasswordInUrl: true";

    private const string ShowState = """
        curl "http://127.0.0.1:3456/eg_net/eg_api/manage/super/state?Password=passwd_showstate"
        """;

    private const string Add = """
        curl -X POST "http://127.0.0.1:3456/eg_net/eg_api/manage/peer/add?Password=passwd_addpeer" \
        -H "Content-Type: application/x-www-form-urlencoded" \
        -d "NodeID=100&Name=Node_100&PubKey=DG%2FLq1bFpE%2F6109emAoO3iaC%2BshgWtdRaGBhW3soiSI%3D&AdditionalCost=1000&PSKey=w5t64vFEoyNk%2FiKJP3oeSi9eiGEiPteZmf2o0oI2q2U%3D&SkipLocalIP=false"
        """;

    private const string Delete = """
        curl "http://127.0.0.1:3456/eg_net/eg_api/manage/peer/del?Password=passwd_delpeer&NodeID=100"
        """;

    private const string Leave = """
        curl "http://127.0.0.1:3456/eg_net/eg_api/manage/peer/del?PrivKey=iquaLyD%2BYLzW3zvI0JGSed9GfDqHYMh%2FvUaU0PYVAbQ%3D"
        """;

    private const string UpdatePeer = """
        curl -X POST "http://127.0.0.1:3456/eg_net/eg_api/manage/peer/update?Password=passwd_updatepeer&NodeID=1" \
        -H "Content-Type: application/x-www-form-urlencoded" \
        -d "AdditionalCost=10&SkipLocalIP=false"
        """;

    private const string UpdateSuper = """
        curl -X POST "http://127.0.0.1:3456/eg_net/eg_api/manage/super/update?Password=passwd_updatesuper" \
        -H "Content-Type: application/x-www-form-urlencoded" \
        -d "SendPingInterval=15&HttpPostInterval=60&PeerAliveTimeout=70&DampingResistance=0.9"
        """;

    [Test]
    public async Task The_state_has_the_documented_fields()
    {
        await using ManageNode node = await ManageNode.StartAsync(Settings);
        await node.RunAsync(Add);
        (int status, string body) = await node.RunAsync(ShowState);
        JsonNode state = JsonNode.Parse(body)!;
        Assert.Multiple(() =>
        {
            Assert.That(status, Is.EqualTo(200));
            Assert.That(state.AsObject().Select(field => field.Key), Is.EqualTo(new[] { "PeerInfo", "Infinity", "Edges", "Edges_Nh", "NhTable", "Dist" }));
            Assert.That(state["PeerInfo"]!.ToJsonString(), Is.EqualTo("""{"1":{"Name":"n1","LastSeen":""},"2":{"Name":"n2","LastSeen":""},"100":{"Name":"Node_100","LastSeen":""}}"""));
            Assert.That(state["Infinity"]!.GetValue<int>(), Is.EqualTo(99_999));
            Assert.That(state["Edges"]!.ToJsonString(), Is.EqualTo("""{"1":{"2":0.002},"2":{"1":0.002}}"""), "half a round trip, the larger of the two");
            Assert.That(state["Edges_Nh"]!.ToJsonString(), Is.EqualTo("""{"1":{"2":0.012},"2":{"1":0.012}}"""), "with the additional cost of whom it leads to");
            Assert.That(state["Dist"]!.ToJsonString(), Is.EqualTo("""{"1":{"1":0,"2":0.012},"2":{"1":0.012,"2":0}}"""));
            Assert.That(state["NhTable"]!.ToJsonString(), Is.EqualTo("""{"1":{"2":2,"100":100},"2":{"1":1,"100":1},"100":{"1":1,"2":1}}"""));
        });
    }

    [Test]
    public async Task A_node_gets_its_file_and_goes_by_password_or_by_its_own_key()
    {
        await using ManageNode node = await ManageNode.StartAsync($"{Settings}\nEdgeTemplate: |\n  [Interface]\n  DNS = 9.9.9.9\n  mtu = 1280\n  PrivateKey = nobody's\n  [Peer]\n  PersistentKeepalive = 15\n");
        (int status, string file) = await node.RunAsync(Add);
        Assert.That((status, file), Is.EqualTo((200, """
            # Node_100, external peer 100 of the mesh. Save this as /etc/wireguard/mesh.conf, and run: wg-quick up mesh
            [Interface]
            PrivateKey = PUT-YOUR-PRIVATE-KEY-HERE
            Address = 10.77.0.100/32
            DNS = 9.9.9.9
            mtu = 1280

            # n1
            [Peer]
            PublicKey = AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=
            PresharedKey = w5t64vFEoyNk/iKJP3oeSi9eiGEiPteZmf2o0oI2q2U=
            Endpoint = 10.0.0.1:7402
            AllowedIPs = 10.77.0.0/16
            PersistentKeepalive = 15
            """)));
        Assert.That(await node.RunAsync(Add), Is.EqualTo((409, "Node_100 already has the ID 100. Choose another one.")), "the same again");
        Assert.That((await node.RunAsync(Add.Replace("NodeID=100", "NodeID=101", StringComparison.Ordinal))).Status, Is.EqualTo(409), "the same name and key");
        Assert.That((await node.RunAsync(Add.Replace("NodeID=100", "NodeID=2", StringComparison.Ordinal))).Status, Is.EqualTo(409), "a server's id");

        Assert.That(await node.RunAsync(Delete), Is.EqualTo((200, "100")));
        Assert.That(node.Fleet.Guests, Is.Empty);
        Assert.That((await node.RunAsync(Delete)).Status, Is.EqualTo(404));
        Assert.That((await node.RunAsync(Leave)).Status, Is.EqualTo(404));

        await node.RunAsync(Add);
        Assert.That(await node.RunAsync(Leave), Is.EqualTo((200, "100")));
        Assert.That(node.Fleet.Guests, Is.Empty);
        Assert.That((await node.RunAsync(Delete.Replace("=100", "=1", StringComparison.Ordinal))).Body, Does.Contain("n1, a server of the fleet"));
    }

    [Test]
    public async Task Costs_and_intervals_are_changed()
    {
        await using ManageNode node = await ManageNode.StartAsync(Settings);
        Assert.That((await node.RunAsync(UpdatePeer)).Status, Is.EqualTo(200));
        Assert.That(node.Fleet.Mesh.Costs[1], Is.EqualTo(10_000));
        Assert.That((await node.RunAsync(UpdatePeer.Replace("NodeID=1", "NodeID=9", StringComparison.Ordinal))).Status, Is.EqualTo(404));

        Assert.That((await node.RunAsync(UpdateSuper)).Status, Is.EqualTo(200));
        Assert.That((node.Fleet.Mesh.Settings.SendPingIntervalMs, node.Fleet.Mesh.Settings.PeerAliveTimeoutMs, node.Fleet.Mesh.Settings.DampingResistance), Is.EqualTo((15_000, 70_000, 900)));
        Assert.That((await node.RunAsync(UpdateSuper.Replace("0.9", "1", StringComparison.Ordinal))).Status, Is.EqualTo(400));
    }

    [TestCase(ShowState)]
    [TestCase(Add)]
    [TestCase(Delete)]
    [TestCase(UpdatePeer)]
    [TestCase(UpdateSuper)]
    public async Task Each_part_has_a_password_of_its_own(string line)
    {
        string password = System.Text.RegularExpressions.Regex.Match(line, "passwd_[a-z]+").Value;
        string other = password == "passwd_showstate" ? "passwd_addpeer" : "passwd_showstate";
        await using ManageNode node = await ManageNode.StartAsync(Settings);
        Assert.That((await node.RunAsync(line.Replace(password, other, StringComparison.Ordinal))).Status, Is.EqualTo(401), "another part's");
        Assert.That((await node.RunAsync(line.Replace($"Password={password}", "", StringComparison.Ordinal))).Status, Is.EqualTo(400), "none");

        await using ManageNode without = await ManageNode.StartAsync(Settings.Replace($" {password}", "", StringComparison.Ordinal));
        Assert.That((await without.RunAsync(line)).Status, Is.EqualTo(401), "switched off");
        Assert.That((await without.RunAsync(line.Replace($"Password={password}", "Password=", StringComparison.Ordinal))).Status, Is.EqualTo(400), "an empty one opens nothing");
    }

    [Test]
    public async Task Secrets_stand_in_addresses_only_when_that_is_switched_on()
    {
        await using ManageNode node = await ManageNode.StartAsync(Passwords);
        Assert.That((await node.RunAsync(ShowState)) is (400, var why) ? why : "", Does.Contain("PasswordInUrl"));
        Assert.That((await node.RunAsync(Leave)).Status, Is.EqualTo(400));
        Assert.That((await node.RunAsync("curl -u :passwd_showstate http://127.0.0.1:3456/eg_net/eg_api/manage/super/state")).Status, Is.EqualTo(200));
        Assert.That((await node.RunAsync("curl -d Password=passwd_showstate http://127.0.0.1:3456/eg_net/eg_api/manage/super/state")).Status, Is.EqualTo(200));
    }

    [Test]
    public async Task In_static_mode_a_node_comes_with_the_table()
    {
        await using ManageNode node = await ManageNode.StartAsync(Settings);
        Assert.That((await node.RunAsync(UpdateSuper.Replace("SendPingInterval=15", "StaticMode=on", StringComparison.Ordinal))).Status, Is.EqualTo(200));
        node.Log.Send(FleetBuilder.Register(3), proposer: 3);
        Assert.That((await node.RunAsync(Add)).Body, Is.EqualTo("The parameter NextHopTable is missing."));
        Assert.That((await node.RunAsync(With("""{"1":{"2":3},"3":{"2":1}}"""))).Body, Does.Contain("routing loop"));
        Assert.That((await node.RunAsync(With("""{"1":{"2":9}}"""))).Body, Does.Contain("The table names 9"));
        Assert.That(node.Fleet.Guests, Is.Empty, "nobody is let in by halves");
        Assert.That((await node.RunAsync(With("""{"1":{"2":3,"3":3,"100":3},"2":{"1":3},"100":{"2":1}}"""))).Status, Is.EqualTo(200));
        Assert.That(node.Fleet.Mesh.Ways.Detours.Select(detour => (detour.From, detour.To, detour.Via)), Is.EqualTo(new[] { (1UL, 2UL, 3UL), (2UL, 1UL, 3UL) }));

        static string With(string table) => $"{Add} --data-urlencode 'nexthoptable={table}'";
    }

    [Test]
    public async Task Nobody_may_try_many_passwords()
    {
        await using ManageNode node = await ManageNode.StartAsync(Settings);
        Assert.That((await node.RunAsync(ShowState.Replace("passwd_showstate", "guess[1-100]", StringComparison.Ordinal))).Status, Is.EqualTo(429));
        Assert.That((await node.RunAsync(ShowState)).Status, Is.EqualTo(429), "nor learn that he has found it");
    }

    [Test]
    public async Task What_is_secret_is_noted_down_nowhere()
    {
        await using ManageNode node = await ManageNode.StartAsync(Settings);
        foreach (string line in new[] { ShowState, Add, Leave, UpdatePeer, UpdateSuper })
        {
            await node.RunAsync(line);
        }

        Assert.That(node.Fleet.Access.Audit.Select(entry => entry.Action),
            Is.EqualTo(new[] { "createExternalPeer (NodeID=100)", "deleteExternalPeer", "setMeshCost (NodeID=1)", "updateMeshSettings" }));
        Assert.That(node.Log.Entries.Select(entry => Command.Parser.ParseFrom(entry.Command).ToString()), Has.None.Contains("passwd_").And.None.Contains("iquaLyD"));
        Assert.That(node.Logged, Does.Not.Contain("passwd_").And.Not.Contain("iquaLyD"));
    }
}
