using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Benchmarks.Cluster.Workload;
using Raft.Core.Consensus;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.Storage;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Benchmarks.Cluster.Own.Node;

/// <summary>A node with a typed state machine, client sessions, and the default snapshots and checksums.</summary>
internal sealed class TypedNode(IServiceProvider services, int keys) : IMeasuredNode, IWriteTarget
{
    public const string Embedded = "typed";
    public const string Service = "typed-service";

    private const int KeysPerFill = 10_000;

    private readonly IRaft _raft = services.GetRequiredService<IRaft>();
    private readonly RaftClient _client = services.GetRequiredService<RaftClient>();
    private readonly TypedStore _store = services.GetRequiredService<TypedStore>();
    private readonly CountingStorage _storage = (CountingStorage)services.GetRequiredService<IRaftStorage>();

    public bool Leads => _raft.Status.Role == Role.Leader;

    public KeyValueState? State => null;

    public long Applied => (long)_store.LastIndex;

    public long Snapshots => _storage.Snapshots;

    public long Syncs => _storage.Syncs;

    public long Messages => -1;

    public int Keys => keys;

    /// <summary>Runs a node with the client in its process.</summary>
    public static async Task<int> RunAsync(string keys, NodeArguments arguments)
    {
        await using WebApplication application = OwnNode.CreateBuilder(arguments.Ids[0], arguments, tls: true, isTyped: true).Build();
        await application.StartAsync();
        await NodeCommands.ServeAsync([Of(application, keys)]);
        await application.StopAsync();
        return 0;
    }

    /// <summary>Runs a node that has the HTTP interface of the key-value sample, and routes that create all keys and save them.</summary>
    public static async Task<int> ServeAsync(string keys, string url, NodeArguments arguments)
    {
        WebApplicationBuilder builder = OwnNode.CreateBuilder(arguments.Ids[0], arguments, tls: false, isTyped: true);
        builder
            .WebHost.UseUrls(url)
            .ConfigureKestrel(static server => server.ConfigureEndpointDefaults(static port => port.Protocols = HttpProtocols.Http2));
        builder.Services.Configure<RaftHostOptions>(static options =>
            options.Consensus = options.Consensus with { Priority = options.NodeId == 1 ? 100 : 0 }
        );
        await using WebApplication application = builder.Build();
        TypedNode node = Of(application, keys);
        application.MapPut("/kv/{key}", node.PutAsync);
        application.MapGet("/kv/{key}", node.GetAsync);
        application.MapPost("/fill", _ => node.FillAsync());
        application.MapPost("/save", node.SaveAsync);
        await application.RunAsync();
        return 0;
    }

    /// <summary>The first write of a cluster creates all keys. The raw command is not used.</summary>
    public async ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> command)
    {
        await FillAsync();
        return true;
    }

    public async ValueTask<bool> ReadAsync() => await ReadAsync(0).ConfigureAwait(false) is not null;

    public IWriteTarget CreateTarget(int bytes) => this;

    public async ValueTask<bool> WriteAsync(Write write) => await ProposeAsync(new(write.Name, write.Text)).ConfigureAwait(false) > 0;

    public Task<string?> ReadAsync(int key) => FindAsync(Write.NameOf(key));

    public string ValueOf(Write write) => write.Text;

    private static TypedNode Of(WebApplication application, string keys) =>
        new(application.Services, int.Parse(keys, CultureInfo.InvariantCulture));

    private static string KeyOf(HttpContext context) => (string)context.Request.RouteValues["key"]!;

    private Task<ulong> ProposeAsync(TypedStore.Put command) => _store.Commands.ProposeAsync(_client, command);

    private async Task<string?> FindAsync(string key) =>
        (await _store.ReadAsync(_raft).ConfigureAwait(false)).TryGetValue(key, out string? value) ? value : null;

    private async Task FillAsync()
    {
        for (int first = 0; first < keys; first += KeysPerFill)
        {
            await ProposeAsync(new("", "", new(first, Math.Min(KeysPerFill, keys - first))));
        }
    }

    /// <summary>Takes a snapshot, computes a checksum, and responds with the snapshot's size.</summary>
    private async Task SaveAsync(HttpContext context)
    {
        SnapshotMetadata snapshot = await _raft.TakeSnapshotAsync(context.RequestAborted);
        await _store.ComputeChecksumAsync(context.RequestAborted);
        await context.Response.WriteAsync(snapshot.Size.ToString(CultureInfo.InvariantCulture));
    }

    private async Task PutAsync(HttpContext context)
    {
        ulong index = await ProposeAsync(new(KeyOf(context), context.Request.Query["value"]!));
        await context.Response.WriteAsync(index.ToString(CultureInfo.InvariantCulture));
    }

    private async Task GetAsync(HttpContext context)
    {
        string? value = await FindAsync(KeyOf(context));
        context.Response.StatusCode = value is null ? StatusCodes.Status404NotFound : StatusCodes.Status200OK;
        await context.Response.WriteAsync(value ?? "");
    }
}
