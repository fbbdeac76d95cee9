using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;
using SqliteJournal;

string[] defaults =
[
    // An empty node asks its peers before it starts a cluster.
    "--Raft:WaitForAllFounders=true",
    // The configuration file watcher would otherwise process every write to the Raft log.
    "--hostBuilder:reloadConfigOnChange=false",
    // A start reads the whole log, and compaction copies no state: keep the log short.
    "--Raft:Snapshots:Bytes=16777216",
    "--Raft:Consensus:TrailingEntries=1000",
];
var builder = WebApplication.CreateBuilder([.. defaults, .. args]);
string data = Directory.CreateDirectory(builder.Configuration["Data"] ?? "data").FullName;
builder.Services.AddSingleton(new Database(Path.Combine(data, "journal.db")));
builder
    .Services.AddRaft(builder.Configuration.GetSection("Raft"))
    .UseGrpcTransport()
    .UseFasterStorage(Path.Combine(data, "raft"))
    .UseAsyncSessions<Journal>();

var app = builder.Build();
app.UseLeaderRedirect();

// Appends the request's body, and returns its line number. The session makes the node's retries safe.
app.MapPost("/lines", async (HttpRequest request, RaftClient client, CancellationToken ct) =>
{
    using var text = new MemoryStream();
    await request.Body.CopyToAsync(text, ct);
    return Journal.NumberOf(await client.ProposeAsync(text.ToArray(), ct));
});

// Returns up to 100 lines that follow a line number.
app.MapGet("/lines", async (long? after, IRaft raft, Journal journal, CancellationToken ct) =>
{
    await raft.ReadBarrierAsync(ReadConsistency.Linearizable, ct);
    return journal.Read(after ?? 0, count: 100);
});
app.Run();
