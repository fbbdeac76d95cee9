using JobQueue;
using OpenTelemetry.Metrics;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

// The first argument disables the configuration file watcher, which would otherwise process every write to the Raft log.
var builder = WebApplication.CreateBuilder(["--hostBuilder:reloadConfigOnChange=false", .. args]);
builder.Services.AddRaft(builder.Configuration.GetSection("Raft"))
    .UseGrpcTransport().UseFasterStorage(builder.Configuration["Data"] ?? "data/raft").UseSessions<Jobs>();
builder.Services.AddHealthChecks().AddRaft();
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter(RaftDiagnostics.MeterName).AddPrometheusExporter());

var app = builder.Build();
app.UseLeaderRedirect();
app.MapHealthChecks("/health");
app.MapPrometheusScrapingEndpoint();

// Any node takes these: a command finds its way to the leader, and is carried out once however often it had to be sent.
app.MapPost("/jobs", async (string text, RaftClient client, CancellationToken ct) => Jobs.Read(await client.ProposeAsync(Jobs.Write(new Add(text)), ct)));
app.MapPost("/jobs/take", async (string worker, int seconds, RaftClient client, CancellationToken ct)
    => Jobs.Read(await client.ProposeAsync(Jobs.Write(new Take(worker, seconds)), ct)) is { } job ? Results.Ok(job) : Results.NoContent());
app.MapDelete("/jobs/{id}", async (long id, string worker, RaftClient client, CancellationToken ct)
    => Jobs.Read(await client.ProposeAsync(Jobs.Write(new Finish(id, worker)), ct)) is { } job ? Results.Ok(job) : Results.Conflict("Somebody else has the job by now."));
app.MapGet("/jobs", async (IRaft raft, Jobs jobs, CancellationToken ct) =>
{
    await raft.ReadBarrierAsync(ReadConsistency.Linearizable, ct);
    return jobs.All;
});

// Only the leader can change who belongs to the cluster; another node sends the client there.
app.MapPost("/members/{id}", async (ulong id, string address, IRaft raft, CancellationToken ct)
    => (await raft.ChangeMembershipAsync(ConfigurationChange.Empty.AddVoter(new NodeId(id), address), cancellationToken: ct)).ToString());
app.MapDelete("/members/{id}", async (ulong id, IRaft raft, CancellationToken ct)
    => (await raft.ChangeMembershipAsync(ConfigurationChange.Empty.Remove(new NodeId(id)), cancellationToken: ct)).ToString());
app.Run();
