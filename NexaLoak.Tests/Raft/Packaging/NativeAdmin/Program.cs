using System.Text.Json.Serialization;
using Raft.Core.Node;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

// A cluster of one that calls its own admin routes and an endpoint that returns the status. Arguments: two addresses and a directory.
const string token = "the-token-of-the-native-program";
var builder = WebApplication.CreateSlimBuilder();
builder.Logging.ClearProviders();
builder.WebHost.UseUrls($"http://{args[0]}");
builder.Services.ConfigureHttpJsonOptions(options => options.SerializerOptions.TypeInfoResolverChain.Add(StatusJson.Default));
builder
    .Services.AddRaft(options =>
    {
        (options.ClusterId, options.NodeId, options.AdminToken) = ("native", 1, token);
        (options.Peers["1"], options.Transport.AllowPlaintextOnLoopback) = ($"http://{args[1]}", true);
    })
    .UseGrpcTransport()
    .UseFasterStorage(args[2]);
var app = builder.Build();
app.MapRaftAdmin();
app.MapGet("/own", (IRaft raft) => raft.Status);
await app.StartAsync();
await app.Services.GetRequiredService<IRaft>().WhenReadyAsync();

using var http = new HttpClient { BaseAddress = new Uri($"http://{args[0]}") };
http.DefaultRequestHeaders.Authorization = new("Bearer", token);
Console.WriteLine(await http.GetStringAsync("/own"));
Console.WriteLine(await http.GetStringAsync("/raft/status"));
Console.WriteLine(await (await http.PatchAsync("/raft/members", new StringContent("""{"add":[{"id":1}]}"""))).Content.ReadAsStringAsync());
await app.StopAsync();

[JsonSerializable(typeof(RaftStatus))]
partial class StatusJson : JsonSerializerContext;
