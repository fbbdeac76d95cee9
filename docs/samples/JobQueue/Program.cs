using JobQueue;
using OpenTelemetry.Metrics;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

if (args is ["work", var name, _, ..])
{
    using var http = new HttpClient();
    await new Worker(http, [.. args[2..].Select(url => new Uri(url))]).RunAsync(name);
    return;
}

// An empty node asks its peers before it starts a cluster, and no watcher of configuration files sees each write to the log.
var builder = WebApplication.CreateBuilder(["--Raft:WaitForAllFounders=true", "--hostBuilder:reloadConfigOnChange=false", .. args]);
builder.Services.AddRaft(builder.Configuration.GetSection("Raft"))
    .UseGrpcTransport().UseFasterStorage(builder.Configuration["Data"] ?? "data/raft").UseSessions<Jobs>();
builder.Services.AddHealthChecks().AddRaft();
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter(RaftDiagnostics.MeterName).AddPrometheusExporter());

var app = builder.Build();
app.UseLeaderRedirect();
app.MapHealthChecks("/health");
app.MapPrometheusScrapingEndpoint();
app.MapRaftAdmin();

// Any node accepts these. The client forwards each order to the leader, and it is applied once, however often it is retried.
var (jobs, client) = (app.Services.GetRequiredService<Jobs>(), app.Services.GetRequiredService<RaftClient>());
app.MapPost("/jobs", (string text, CancellationToken ct) => jobs.Commands.ProposeAsync(client, new Add(text), ct));
app.MapPost("/jobs/take", async (string worker, int seconds, CancellationToken ct)
    => await jobs.Commands.ProposeAsync(client, new Take(worker, seconds), ct) is { } job ? Results.Ok(job) : Results.NoContent());
app.MapDelete("/jobs/{id}", async (long id, string worker, CancellationToken ct)
    => await jobs.Commands.ProposeAsync(client, new Finish(id, worker), ct) is { } job
        ? Results.Ok(job) : Results.Conflict("Another worker has the job."));
app.MapGet("/jobs", async (IRaft raft, CancellationToken ct) => (await jobs.ReadAsync(raft, ct)).Jobs.Values);

// For workers outside the cluster. A watch returns the queue as soon as it has a newer job, or else after a while.
app.MapRaftCommands("/commands");
app.MapGet("/jobs/watch", async (long after, IRaft raft, CancellationToken ct) =>
{
    using var timeout = CancellationTokenSource.CreateLinkedTokenSource(ct);
    timeout.CancelAfter(Worker.WatchTime);
    try
    {
        return await jobs.WaitUntilAsync(queue => queue.Last > after, timeout.Token);
    }
    catch (OperationCanceledException) when (!ct.IsCancellationRequested)
    {
        return await jobs.ReadAsync(raft, ct);
    }
});
app.Run();
