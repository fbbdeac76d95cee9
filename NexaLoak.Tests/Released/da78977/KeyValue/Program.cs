using KeyValue;
using Raft.Core.Node;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

// The first argument disables the configuration file watcher, which would otherwise process every write to the Raft log.
var builder = WebApplication.CreateBuilder(["--hostBuilder:reloadConfigOnChange=false", .. args]);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.Logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None); // no log scope or activity per request
builder.Services.AddRaft(builder.Configuration.GetSection("Raft"))
    .UseGrpcTransport()
    .UseFasterStorage(builder.Configuration["Data"] ?? "data/raft")
    .UseStateMachine<KeyValueStore>();

var app = builder.Build();
app.UseLeaderRedirect();
app.MapRaftProbes();
app.MapRaftAdmin();
app.MapPut("/kv/{key}", async (string key, string value, IRaft raft, CancellationToken ct)
    => (await raft.ForwardAsync(KeyValueStore.Put(key, value), ct)).Index);
app.MapGet("/kv/{key}", async (string key, IRaft raft, KeyValueStore store, CancellationToken ct)
    => (await store.ReadAsync(raft, ct)).TryGetValue(key, out string? value) ? Results.Text(value) : Results.NotFound());
app.Run();
