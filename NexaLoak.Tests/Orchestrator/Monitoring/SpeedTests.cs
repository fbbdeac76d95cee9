using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Monitoring;

/// <summary>How fast a user is at a server, with real nodes and a real V2Ray at both ends.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class SpeedTests
{
    private const int FileBytes = 40 << 20;

    // It follows more data than the buffers hold, so it starts only after the client has started its stopwatch.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    [Test]
    public async Task A_server_is_tried_out_by_a_user_who_is_gone_afterwards()
    {
        await using WebApplication website = await ServeAsync();
        await using VpnFleet fleet = await VpnFleet.StartAsync();
        await fleet.SetAsync(1, Document(new Uri(website.Urls.Single()).Authority));
        await fleet.WaitForAllAsync();

        ProgramResult tried = await fleet.RunAsync(1, "speed", "n2", "--json", "--url", "http://website.example.com/file");
        tried.Require();
        JsonElement speed = JsonElement.Parse(tried.Output[0])[0];
        Assert.That(speed.GetProperty("download_mbps").GetDouble(), Is.InRange(1, FileBytes * 8 / 1e6 / Pause.TotalSeconds), "no faster than the file comes");
        Assert.That(speed.GetProperty("upload_mbps").GetDouble(), Is.Positive);
        Assert.That(speed.GetProperty("latency_ms").GetInt32(), Is.Positive);

        Assert.That((await fleet.RunAsync(1, "users", "list")).Output, Has.None.Contains("speed test"));
        await Eventually.HoldsAsync(
            async () => (await fleet.RunAsync(3, "speed")).Output.Any(line => line.StartsWith("n2  ", StringComparison.Ordinal))
                && !(await fleet.RunAsync(3, "users", "list")).Output.Any(line => line.Contains("speed test", StringComparison.Ordinal)),
            "all servers know the result, and that the user is gone");
        Assert.That((await fleet.RunAsync(1, "servers", "logs", "N1")).Errors, Has.Some.Contains("Did you mean n1?"));
        Assert.That((await fleet.RunAsync(1, "speed", "n9")).Errors, Has.Some.Contains("The fleet has no server n9"));
    }

    private static JsonObject Document(string website) => new()
    {
        ["inbounds"] = new JsonArray(new JsonObject
        {
            ["tag"] = "users", ["listen"] = "${address}", ["port"] = "${port}", ["protocol"] = "vless",
            ["settings"] = new JsonObject { ["clients"] = new JsonArray(new JsonObject { ["id"] = "${user}" }), ["decryption"] = "none" },
        }),
        ["outbounds"] = new JsonArray(new JsonObject { ["protocol"] = "freedom", ["settings"] = new JsonObject { ["redirect"] = website } }),
    };

    private static async Task<WebApplication> ServeAsync()
    {
        WebApplication app = StubServer.Build();
        app.Run(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
            for (int megabyte = 0; HttpMethods.IsGet(context.Request.Method) && megabyte < FileBytes >> 20; megabyte++)
            {
                await Task.Delay(megabyte == (FileBytes >> 20) - 1 ? Pause : TimeSpan.Zero, context.RequestAborted);
                await context.Response.Body.WriteAsync(new byte[1 << 20], context.RequestAborted);
            }
        });
        await app.StartAsync();
        return app;
    }
}
