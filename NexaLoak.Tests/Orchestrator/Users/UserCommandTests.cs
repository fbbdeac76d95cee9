using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Users who come and go while a real V2Ray runs.</summary>
[Parallelizable]
[Slow]
internal sealed class UserCommandTests : VpnNodeTests
{
    [Test]
    [Long]
    public async Task A_user_is_let_in_and_loses_the_open_connection_when_removed_and_nobody_else_does()
    {
        using ProgramRun node = await ServeAsync();
        using var source = new ByteSource();
        await SetAsync(Write(Document(source)));
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens");
        int service = ServicePid();

        ProgramResult added = await RunAsync("users", "add", "Anna Ж & co", "--expires", "30d", "--note", "a friend", "--qr");
        added.Require();
        Assert.That(added.Output[0], Does.Match($"^vless://[0-9a-f-]{{36}}@vpn.example.com:{Port}\\?encryption=none&security=none&type=tcp#vpn.example.com$"));
        Assert.That(added.Output, Has.Some.Contains("▄"), "the QR code");
        Assert.That(added.Errors, Has.One.Match("^There is no subscription.*\"site\": { \"port\": 2053 }"));
        string anna = added.Output[0].Substring("vless://".Length, 36);
        using TcpClient other = await ConnectAsync(V2Ray.User);
        Assert.That(await ReadAsync(other), Is.True);
        using TcpClient session = await GetThroughAsync(anna);
        Assert.That((await RunAsync("users", "list")).Output.Single(), Does.StartWith("Anna Ж & co: on, until ").And.EndsWith(" (a friend)"));

        await RunAsync("users", "edit", "Anna Ж & co", "--note", "paid, https://t.me/anna");
        ProgramResult shown = await RunAsync("users", "show", "Anna Ж & co", "--qr");
        Assert.That(shown.Output.Skip(1), Is.EqualTo(added.Output), "a URL in the note gets no QR code");
        ProgramResult json = await RunAsync("users", "show", "Anna Ж & co", "--qr", "--json");
        Assert.That((string?)JsonNode.Parse(string.Concat(json.Output))!["id"], Is.EqualTo(anna));

        Assert.That((await RunAsync("users", "remove", "Anna Ж & co")).ExitCode, Is.Zero);
        await Eventually.HoldsAsync(async () => !await ReadAsync(session), "the open connection ends");
        using TcpClient late = await ConnectAsync(anna);
        Assert.That(await ReadAsync(late), Is.False, "and there is no other");
        Assert.That(await ReadAsync(other), Is.True, "nobody else is cut off");
        Assert.That(ServicePid(), Is.EqualTo(service), "the service was not started again");
        Assert.That((await RunAsync("users", "show", "Anna Ж & co")).Errors, Has.One.Contains("There is no user"));
    }

    [TestCase(null)]
    [TestCase("""{ "access": "none" }""")]
    [TestCase("""{ "LogLevel": "None" }""")]
    [TestCase("""{ "access": "${folder}/access.log" }""")]
    [Long]
    public async Task Devices_are_counted_and_a_removed_user_is_disconnected_whatever_the_log_settings(string? log)
    {
        using ProgramRun node = await ServeAsync();
        using var source = new ByteSource();
        JsonObject document = Document(source);
        document.Remove("log");
        if (log is not null)
        {
            document["log"] = JsonNode.Parse(log);
        }

        await SetAsync(Write(document));
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens");
        string anna = (await RunAsync("users", "add", "anna", "--devices", "1")).Output[0].Substring("vless://".Length, 36);
        using TcpClient session = await GetThroughAsync(anna);
        await Eventually.HoldsAsync(
            async () => (await RunAsync("users", "list")).Output.Single().EndsWith("1 of 1 devices connected", StringComparison.Ordinal),
            "the device is counted");

        await RunAsync("users", "remove", "anna");

        await Eventually.HoldsAsync(async () => !await ReadAsync(session), "the open connection ends");
        Assert.That(
            Directory.GetFiles(Files.Root, "access.log", SearchOption.AllDirectories).Select(File.ReadAllText),
            log?.Contains("access.log", StringComparison.Ordinal) is true ? Has.One.Contains(" accepted ") : Is.Empty);
    }

    [Test]
    [Long]
    public async Task The_device_that_came_first_makes_room_and_the_time_of_who_was_on_hold_begins()
    {
        using ProgramRun node = await ServeAsync();
        using var source = new ByteSource();
        await SetAsync(Write(Document(source)));
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens");
        string anna = (await RunAsync("users", "add", "anna", "--devices", "1", "--expires", "30d", "--on-hold")).Output[0].Substring("vless://".Length, 36);
        Assert.That((await RunAsync("users", "list")).Output.Single(), Is.EqualTo("anna: on hold, for 30 days from the first connection on, 0 of 1 devices connected"));

        const string Home = "127.0.1.1", Office = "127.0.2.1";
        using TcpClient first = await GetThroughAsync(anna, Home);
        await first.GetStream().ReadExactlyAsync(new byte[2 * ByteSource.Megabyte]).AsTask().WaitAsync(Eventually.Limit);
        await Eventually.HoldsAsync(async () => (await RunAsync("users", "list")).Output.Single() is var line && line.StartsWith("anna: on, until ", StringComparison.Ordinal) && line.EndsWith(" 1 of 1 devices connected", StringComparison.Ordinal), "the fleet has seen it");

        using TcpClient next = await ConnectAsync(anna, Office);
        await Eventually.HoldsAsync(async () => !await ReadAsync(first), "the first one is cut off");
        Assert.That(await ReadAsync(next), Is.True, "the other one goes on");

        await Eventually.HoldsAsync(
            async () =>
            {
                // Both stay in use, as when two people share an account.
                using TcpClient again = await ConnectAsync(anna, Home), more = await ConnectAsync(anna, Office);
                return (await RunAsync("users", "list")).Output.Single().Contains("1 of 1 devices connected, 1 more refused", StringComparison.Ordinal);
            },
            "the operator sees the sharing");
    }

    [Test]
    [Long]
    public async Task A_user_is_known_after_a_restart_and_without_a_place_in_the_document_there_is_no_link()
    {
        using var source = new ByteSource();
        using (ProgramRun node = await ServeAsync())
        {
            Assert.That((await RunAsync("users", "add", "anna")).Output,
                Has.One.Contains("anna was added, but has no link. No inbound accepts the fleet's users yet"));
            await SetAsync(Write(Document(source)));
            Assert.That(await node.TerminateAsync(), Is.Zero);
        }

        using ProgramRun next = await ServeAsync();
        string link = (await RunAsync("users", "show", "anna")).Output[^1];
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens");
        using TcpClient session = await GetThroughAsync(link.Substring("vless://".Length, 36));
    }

    [Test]
    [Long]
    public async Task The_users_of_another_panel_are_taken_over_once()
    {
        using ProgramRun node = await ServeAsync();
        string file = Path.Combine(Files.Root, "users.json");
        await File.WriteAllTextAsync(file, new JsonObject
        {
            ["users"] = new JsonArray([.. Enumerable.Range(1, 1_200).Select(number => new JsonObject
            {
                ["username"] = $"user{number}", ["status"] = "active", ["proxies"] = new JsonObject { ["vless"] = new JsonObject { ["id"] = new Guid(number, 0, 0, new byte[8]).ToString() } },
            })]),
        }.ToJsonString());

        Assert.That((await RunAsync("users", "import", file)).Output, Is.EqualTo(["1200 of 1200 users were imported, with their UUIDs."]));
        Assert.That((await RunAsync("users", "import", file)).Output,
            Is.EqualTo(["0 of 1200 users were imported, with their UUIDs. Already present: 1200 users."]));
        Assert.That((await RunAsync("users", "list")).Output, Has.Count.EqualTo(1_200));

        string id = new Guid(5_000, 0, 0, new byte[8]).ToString();
        await File.WriteAllTextAsync(file, $$"""{ "users": [{ "username": "one", "proxies": { "vless": { "id": "{{id}}" } } }, { "username": "twin", "proxies": { "vless": { "id": "{{id}}" } } }] }""");
        Assert.That((await RunAsync("users", "import", file)).Output.Single(),
            Does.StartWith("1 of 2 users were imported").And.EndsWith(": twin."));
        Assert.That((await RunAsync("users", "import", file, "--dry-run")).ExitCode, Is.EqualTo(3));
    }

    [TestCase("never", 0L)]
    [TestCase("12h", 1_800_043_200_000L)]
    [TestCase(" 30D ", 1_802_592_000_000L)]
    [TestCase("2027-01-31", 1_801_440_000_000L)]
    [TestCase("9999-12-31", 253_402_300_799_999L)]
    [TestCase("2027-13-31", null)]
    [TestCase("0d", null)]
    [TestCase("soon", null)]
    public void A_time_is_read_as_people_write_it(string typed, long? expected) =>
        Assert.That(TypedExpiry.Read(typed, DateTimeOffset.FromUnixTimeSeconds(1_800_000_000)), Is.EqualTo(expected));

    private static JsonObject Document(ByteSource source)
    {
        JsonObject document = V2Ray.Document();
        document["inbounds"]![0]!["settings"]!["clients"]!.AsArray().Add((JsonNode)new JsonObject { ["id"] = "${user}" });
        document["outbounds"]![0]!["settings"] = new JsonObject { ["redirect"] = source.Place };
        return document;
    }

    // The service hears of a new user a moment after the fleet.
    private async Task<TcpClient> GetThroughAsync(string user, string from = "127.0.0.1")
    {
        TcpClient? session = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                session?.Dispose();
                session = await ConnectAsync(user, from);
                return await ReadAsync(session);
            },
            "the user gets through");
        return session!;
    }

    private async Task<TcpClient> ConnectAsync(string user, string from = "127.0.0.1")
    {
        var client = new TcpClient(new IPEndPoint(IPAddress.Parse(from), 0));
        await client.ConnectAsync(IPAddress.Loopback, Port);
        await client.GetStream().WriteAsync(ByteSource.Request(user, megabytes: int.MaxValue));
        return client;
    }

    // False once the other end has closed.
    private static async Task<bool> ReadAsync(TcpClient client)
    {
        try
        {
            return await client.GetStream().ReadAsync(new byte[ByteSource.Megabyte]).AsTask().WaitAsync(Eventually.Limit) > 0;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
