using KeyValue;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

// An empty node asks its peers before it starts a cluster, and no watcher of configuration files sees each write to the log.
var builder = WebApplication.CreateBuilder(["--Raft:WaitForAllFounders=true", "--hostBuilder:reloadConfigOnChange=false", .. args]);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.Logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None); // no log scope or activity per request
builder.Services.AddRaft(builder.Configuration.GetSection("Raft"))
    .UseGrpcTransport()
    .UseFasterStorage(builder.Configuration["Data"] ?? "data/raft")
    .UseSessions<KeyValueStore>();

var app = builder.Build();
app.UseLeaderRedirect();
app.MapRaftProbes();
app.MapRaftAdmin();
app.MapPut("/kv/{key}", (string key, string value, RaftClient client, KeyValueStore store, CancellationToken ct)
    => store.Commands.ProposeAsync(client, new Pair(key, value), ct));
app.MapGet("/kv/{key}", async (string key, IRaft raft, KeyValueStore store, CancellationToken ct)
    => (await store.ReadAsync(raft, ct)).TryGetValue(key, out string? value) ? Results.Text(value) : Results.NotFound());
app.Run();
