using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using NexaLoak.Benchmarks.Cluster.Services;
using NexaLoak.Benchmarks.Cluster.Workload;
using NUnit.Framework;

namespace NexaLoak.Tests.Benchmarks;

/// <summary>The client and the server processes of the cluster benchmark's services.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ServiceMeasurementTests
{
    [Test]
    public async Task The_client_counts_only_responses_with_status_200_and_a_body()
    {
        ConcurrentQueue<string> received = [];
        await using WebApplication application = await StartAsync(async context =>
        {
            using var body = new StreamReader(context.Request.Body);
            received.Enqueue($"{context.Request.Method} {context.Request.ContentType} {await body.ReadToEndAsync()}");
            context.Response.StatusCode = context.Request.Path == "/2" ? 503 : 200;
            await context.Response.WriteAsync(context.Request.Path == "/3" ? "" : "reply");
        });

        int sent = 0;
        var client = new Http2Load(new Uri(application.Urls.Single()), [(":method", "PUT"), ("content-type", "text/plain")], new(1), _ =>
            ($"/{++sent}", [.. "value"u8])
        );
        LoadResult result = client.Run(inFlight: 8, TimeSpan.FromMilliseconds(100));

        Assert.That((result.Answered, result.Failed), Is.EqualTo((sent - 2, 2)));
        Assert.That(received, Has.Count.EqualTo(sent).And.All.EqualTo("PUT text/plain value"));
    }

    [Test]
    public async Task A_service_that_acknowledges_writes_without_storing_them_fails_the_check(
        [Values(1, 100)] int keys,
        [Values] bool stores
    )
    {
        ConcurrentDictionary<string, string?> values = [];
        await using WebApplication application = await StartAsync(context =>
        {
            values[context.Request.Path] = stores ? context.Request.Query["value"] : Write.Initial(0).Text;
            return context.Response.WriteAsync("reply");
        });
        var writes = new WriteSequence(keys);
        var client = new Http2Load(new Uri(application.Urls.Single()), [(":method", "PUT")], writes, static write =>
            ($"/{write.Key}?value={write.Text}", [])
        );
        client.Run(inFlight: 8, TimeSpan.FromMilliseconds(100));

        Verification result = await writes.VerifyAsync(key => Task.FromResult(values[$"/{key}"]), static write => write.Text);

        Assert.That(result, Is.EqualTo(new Verification(values.Count, stores ? 0 : values.Count)));
    }

    [TestCase("exit 3", "exit code 3")]
    [TestCase("kill -9 $$", "exit code 137 (SIGKILL)")]
    [Platform("Linux")]
    public async Task A_server_that_dies_is_reported_with_its_exit_code_and_output(string end, string status)
    {
        string log = Path.GetTempFileName();
        try
        {
            using ServerProcess server = await ServerProcess.StartAsync(["sh", "-c", $"echo cause; {end}"], log);
            await server.Exited;
            Assert.That(
                server.ThrowIfExited,
                Throws.InvalidOperationException.With.Message.EqualTo($"A server ended with {status}: cause")
            );
        }
        finally
        {
            File.Delete(log);
        }
    }

    private static async Task<WebApplication> StartAsync(RequestDelegate respond)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(static server => server.Listen(IPAddress.Loopback, 0, static port => port.Protocols = HttpProtocols.Http2));
        WebApplication application = builder.Build();
        application.Run(respond);
        await application.StartAsync();
        return application;
    }
}
