using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Webhooks;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Marzban;

[Platform("Linux")]
[Slow]
public sealed class MarzbanApiTests
{
    private const string Config = """
        { "inbounds": [
            { "tag": "all", "listen": "${address}", "port": "${port}", "protocol": "vless",
              "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" } },
            { "tag": "paid", "listen": "${address}", "port": 18443, "protocol": "trojan",
              "settings": { "clients": [{ "password": "${user:premium}" }] } }],
          "outbounds": [{ "tag": "direct", "protocol": "freedom" }] }
        """;

    private EmbeddedFleet _fleet = null!;
    private string _session = "";

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _fleet = await EmbeddedFleet.StartAsync();
        ApiReply set = await _fleet.Connect().SendAsync("POST", "api/v1/vpn", Encoding.UTF8.GetBytes(Config));
        Assert.That(set.Status, Is.EqualTo(200), set.Body);
        _session = (string)(await LogInAsync(await _fleet.CreateTokenAsync("shop", "users"))).Json["access_token"]!;
        await CallAsync("POST user", "{'username':'taken'}");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _fleet.DisposeAsync();

    [Test]
    public async Task Only_a_current_token_with_the_scope_users_gets_in()
    {
        string revoked = (string)(await LogInAsync(await _fleet.CreateTokenAsync("old", "users"))).Json["access_token"]!;
        await _fleet.Connect().V2Async("DELETE", "tokens/old");
        string reader = await _fleet.CreateTokenAsync("reader", "read");

        Assert.That($"{await LogInAsync("wrong%0A%D9%BE")}", Is.EqualTo("""401 {"detail":"Incorrect username or password"}"""));
        Assert.That($"{await SendAsync("GET users", token: revoked)}", Is.EqualTo("""401 {"detail":"Could not validate credentials"}"""));
        Assert.That((await LogInAsync(reader)).Status, Is.EqualTo(403));
        Assert.That((await SendAsync("GET users", token: $"{reader}.marzban")).Status, Is.EqualTo(403));
    }

    [TestCase("GET user/nobody", null, 404, "User not found")]
    [TestCase("DELETE user/nobody", null, 404, "User not found")]
    [TestCase("POST user/nobody/reset", null, 404, "User not found")]
    [TestCase("POST user", "{'username':'Taken'}", 409, "User already exists")]
    [TestCase("POST user", "{}", 422, "\"username\": \"Field required\"")]
    [TestCase("POST user", "{", 400, "not valid JSON")]
    [TestCase("PUT user/taken", "{'data_limit':-1}", 422, "greater than or equal to 0")]
    [TestCase("PUT user/taken", "{'expire':1900000000000}", 422, "less than or equal to")]
    [TestCase("PUT user/taken", "{'status':'on_hold'}", 422, "without a valid on_hold_expire_duration")]
    [TestCase("GET users?sort=age", null, 400, "\"age\" is not a valid sort option")]
    [TestCase("GET user_template", null, 404, "Not Found")]
    [TestCase("PATCH user/taken", "{}", 405, "Method Not Allowed")]
    [TestCase("GET ../sub/unknown/info", null, 404, "Not Found")]
    [TestCase("PUT user/taken/set-owner?admin_username=other", null, 404, "Admin not found")]
    [TestCase("DELETE users/expired?expired_before=", null, 422, "valid datetime")]
    [TestCase("DELETE users/expired?expired_before=01/02/2020", null, 422, "valid datetime")]
    [TestCase("DELETE users/expired?expired_before=1960-01-01", null, 404, "No expired users found")]
    public async Task Errors_have_the_shape_that_bots_expect(string route, string? body, int status, string detail)
    {
        ApiReply reply = await SendAsync(route, body);

        Assert.That(reply.Status, Is.EqualTo(status));
        Assert.That($"{reply.Json["detail"]}", Does.Contain(detail));
    }

    [TestCase("a/1", "'resetDayOfMonth':15,'maxDevices':2,'groups':['premium','x'],'expiresAt':'2099-01-31T23:59:59.999Z'")]
    [TestCase("a%2F2", "'resetDays':10,'holdSeconds':90.5,'quotaBytes':7,'note':'paid'")]
    [TestCase("a 3", "'holdSeconds':60,'enabled':false,'trojanPassword':'unused-password'")]
    [TestCase("a4", "'expiresAt':'2020-01-01T00:00:00Z'")]
    public async Task Putting_back_a_response_changes_nothing(string name, string fields)
    {
        await _fleet.Connect().V2Async("POST", "users", $"{{'name':'{name}',{fields}}}".Replace('\'', '"'));
        FleetUser before = _fleet.State.Users.Users[name];
        string path = $"user/{Uri.EscapeDataString(name)}";

        await CallAsync($"PUT {path}", (await CallAsync($"GET {path}")).ToJsonString());

        Assert.That(_fleet.State.Users.Users[name], Is.EqualTo(before));
    }

    [Test]
    public async Task A_bot_chooses_credentials_and_inbounds_and_revokes_them()
    {
        string id = Guid.NewGuid().ToString();
        JsonNode user = await CallAsync(
            "POST user",
            $$"""
            { 'username': 'buyer', 'data_limit': 1.5e9, 'inbounds': { 'vless': ['unknown'], 'trojan': ['paid'] },
              'proxies': { 'vless': { 'id': '{{id}}' }, 'vmess': [], 'trojan': { 'password': 'chosen-password' } } }
            """
        );

        Assert.That($"{user["links"]}", Does.Contain($"vless://{id}@").And.Contain("trojan://chosen-password@"));
        Assert.That(
            _fleet.State.Access.Audit[^1].ToString(),
            Does.Contain("shop").And.Contain("limitBytes=1500000000").And.Not.Contain(id)
        );
        JsonNode revoked = await CallAsync("POST user/buyer/revoke_sub");
        Assert.That($"{revoked}", Does.Not.Contain(id).And.Not.Contain("chosen-password"));
        Assert.That($"{revoked["links"]}", Is.EqualTo($"{(await CallAsync("GET v2/users/buyer"))["links"]}"));
    }

    [Test]
    public async Task A_hold_survives_disabling_and_zero_removes_a_limit()
    {
        await CallAsync("POST user", "{'username':'held','status':'on_hold','expire':0,'on_hold_expire_duration':600,'data_limit':9}");

        Assert.That(await PutAsync("{'status':'disabled','expire':0}"), Is.EqualTo("disabled,,600,9"));
        Assert.That(await PutAsync("{'status':'active','data_limit':null}"), Is.EqualTo("on_hold,,600,9"));
        Assert.That(await PutAsync("{'status':'active'}"), Does.Match(@"^active,\d+,,9$"));
        Assert.That(await PutAsync("{'expire':0,'data_limit':0}"), Is.EqualTo("active,,,"));

        async Task<string> PutAsync(string body)
        {
            JsonNode user = await CallAsync("PUT user/held", body);
            return $"{user["status"]},{user["expire"]},{user["on_hold_expire_duration"]},{user["data_limit"]}";
        }
    }

    [Test]
    public async Task Lists_are_filtered_sorted_and_paged()
    {
        foreach (int number in Enumerable.Range(1, 4))
        {
            await CallAsync("POST user", $"{{'username':'list{number}','data_limit':{number % 2},'expire':{number / 4}}}");
        }

        JsonNode page = await CallAsync("GET users?search=LIST&status=active&sort=data_limit,-username&offset=1&limit=1");

        Assert.That($"{page["total"]} {page["users"]!.AsArray().Single()!["username"]}", Is.EqualTo("3 list3"));
        Assert.That((int)(await CallAsync("GET users?username=list1&username=list4"))["total"]!, Is.EqualTo(2));
    }

    [TestCase("2001-09-09T01:46:41")]
    [TestCase("2001-09-09%2001:46:41.123456")]
    [TestCase("2001-09-09T05:16:41+03:30")]
    [TestCase("2001-09-09T01:47Z")]
    [TestCase("1000000001")]
    public async Task Expired_users_are_listed_and_deleted_by_period(string before)
    {
        await CallAsync("POST user", "{'username':'lapsed','expire':1000000000}");
        await CallAsync("POST user", "{'username':'later','expire':1000000060}");
        await CallAsync("POST user", "{'username':'paused','expire':1000000000,'status':'disabled'}");
        string route = $"users/expired?expired_after=2001-01-01&expired_before={before}";

        Assert.That((await CallAsync($"GET {route}")).ToJsonString(), Is.EqualTo("""["lapsed"]"""));
        Assert.That((await CallAsync($"DELETE {route}")).ToJsonString(), Is.EqualTo("""["lapsed"]"""));

        Assert.That((await SendAsync("GET user/lapsed")).Status, Is.EqualTo(404));
        await CallAsync("DELETE user/later");
        await CallAsync("DELETE user/paused");
    }

    [Test]
    public async Task A_bot_is_the_only_admin_and_finds_a_customer_by_the_subscription_token()
    {
        await CallAsync("POST user", "{'username':'linked','note':'private'}");
        string token = _fleet.State.Users.Users["linked"].SubscriptionToken;

        Assert.That($"{(await CallAsync("GET admins")).AsArray().Single()!["username"]}", Is.EqualTo("shop"));
        Assert.That($"{(await CallAsync("PUT user/linked/set-owner?admin_username=shop"))["username"]}", Is.EqualTo("linked"));
        ApiReply info = await SendAsync($"GET ../sub/{token}/info", token: "");
        Assert.That(info.Body, Does.StartWith("""{"username":"linked","status":"active",""").And.Not.Contain("private"));
        SubscriptionQuery onTheSite = SubscriptionPath.Read($"/sub/{token}/info")[0];
        Subscription? answer = await _fleet.Node.Services.GetRequiredService<ISubscriptions>().FindAsync(onTheSite, default);
        Assert.That(answer?.Body, Is.EqualTo(info.Body));
    }

    [TestCase("require", 1, false)]
    [TestCase("require", 0, true)]
    [TestCase("count", 1, true)]
    public async Task The_info_has_no_credentials_where_a_hardware_ID_is_required(string mode, int devices, bool hasCredentials)
    {
        string name = $"{mode}{devices}";
        await SendAsync("POST v2/users", $"{{'name':'{name}','maxDevices':{devices}}}");
        Assert.That(
            (await _fleet.Connect().V2Async("PUT", "device-policy", $$"""{ "hardwareIds": "{{mode}}" }""")).Status,
            Is.EqualTo(200)
        );
        FleetUser user = _fleet.State.Users.Users[name];

        ApiReply info = await SendAsync($"GET ../sub/{user.SubscriptionToken}/info", token: "");

        Assert.That($"{info.Json["username"]}", Is.EqualTo(name));
        Assert.That(info.Body.Contains(user.Id, StringComparison.Ordinal), Is.EqualTo(hasCredentials));
        Assert.That($"{(await CallAsync($"GET user/{name}"))["links"]}", Does.Contain(user.Id), "the bot itself still gets them");
    }

    [Test]
    public async Task Without_a_bot_a_subscription_token_reveals_no_name()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        await fleet.Connect().V2Async("POST", "users", """{ "name": "anna" }""");

        string path = $"sub/{fleet.State.Users.Users["anna"].SubscriptionToken}/info";

        Assert.That((await fleet.Connect(token: "").SendAsync("GET", path)).Status, Is.EqualTo(404));
    }

    [Test]
    public async Task Just_after_a_failover_a_bot_can_raise_limits_but_not_lower_them()
    {
        await CallAsync("POST user", "{'username':'regular','expire':4000000000,'data_limit':100}");
        await CallAsync("PUT user/regular", "{'expire':3000000000,'data_limit':10}");

        await _fleet.StopNodeAsync(0);
        await _fleet.StartNodeAsync(0);
        await Eventually.HoldsAsync(async () => (await SendAsync("GET admin")).Status == 200, "the voter is back");

        Assert.That((await SendAsync("PUT user/regular", "{'expire':2000000000}")).Status, Is.EqualTo(503));
        Assert.That((await SendAsync("PUT user/regular", "{'data_limit':1}")).Body, Does.Contain("repeat it in a minute"));
        JsonNode user = await CallAsync("PUT user/regular", "{'expire':3000000001,'data_limit':0}");
        Assert.That((long)user["expire"]!, Is.EqualTo(3_000_000_001));
    }

    [Test]
    public async Task Side_routes_describe_the_fleet_and_the_exit_controller_keeps_its_format()
    {
        Assert.That((int)(await CallAsync("GET system"))["total_user"]!, Is.EqualTo(_fleet.State.Users.Users.Count));
        Assert.That($"{(await CallAsync("GET inbounds"))["trojan"]![0]!["port"]}", Is.EqualTo("18443"));
        Assert.That($"{await CallAsync("GET core/config")}", Does.Contain("paid").And.Not.Contain("clients"));
        Assert.That($"{(await CallAsync("GET nodes"))[0]!["name"]}", Is.EqualTo("n1"));
        Assert.That($"{(await _fleet.Connect().SendAsync("GET", "api/nodes")).Json[0]!["id"]}", Is.EqualTo("n1"));
    }

    [Test]
    public async Task Webhooks_survive_a_failing_receiver_and_a_restart()
    {
        await using WebhookReceiver shop = await WebhookReceiver.StartAsync();

        // A closed connection is retried at once, so the first recorded failure is the 503.
        (shop.ClosesNextConnection, shop.Status) = (true, 503);
        ApiClient admin = _fleet.Connect();
        string hook = $$"""{ "url": "{{shop.Url}}", "secret": "{{WebhookReceiver.Secret}}", "events": ["user_created", "user_expired"] }""";
        await admin.V2Async("PUT", "webhooks/shop", hook);
        await CallAsync("POST user", $"{{'username':'trial','expire':{DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 2}}}");
        await Eventually.Holds(() => _fleet.State.Webhooks["shop"].Failures > 0, "a delivery has failed");
        Assert.That((await admin.V2Async("GET", "webhooks")).Body, Does.Contain("HTTP 503"));
        Assert.That(Encoding.Latin1.GetString(_fleet.Snapshot), Does.Not.Contain(WebhookReceiver.Secret));

        await _fleet.StopNodeAsync(0);
        shop.Status = 200;
        await _fleet.StartNodeAsync(0);

        await Eventually.Holds(() => shop.Lines.Contains("trial user_expired"), "the expiry has arrived");
        await admin.V2Async("DELETE", "webhooks/shop");
        Assert.That(shop.Lines, Is.EqualTo(["trial user_created", "trial user_expired"]));
        Assert.That($"{shop.Events.First().Json["by"]!["username"]}", Is.EqualTo("shop"));
        Assert.That($"{shop.Events.Last().Json["user"]}", Is.EqualTo($"{await CallAsync("GET user/trial")}"));
    }

    private Task<ApiReply> LogInAsync(string password) => SendAsync("POST admin/token", $"username=admin&password={password}", token: "");

    private Task<ApiReply> SendAsync(string route, string? body = null, string? token = null) =>
        _fleet
            .Connect(token: token ?? _session)
            .SendAsync(
                route.Split(' ')[0],
                $"api/{route.Split(' ')[1]}",
                body is null ? null : Encoding.UTF8.GetBytes(body.Replace('\'', '"'))
            );

    private async Task<JsonNode> CallAsync(string route, string? body = null)
    {
        ApiReply reply = await SendAsync(route, body);
        Assert.That(reply.Status, Is.EqualTo(200), reply.Body);
        return reply.Json;
    }
}
