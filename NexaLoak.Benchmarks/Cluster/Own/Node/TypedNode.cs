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
internal sealed class TypedNode(IServiceProvider services, KeySequence keys) : IMeasuredNode
{
    public const string Embedded = "typed";
    public const string Service = "typed-service";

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

    /// <summary>Runs a node with the client in its process.</summary>
    public static async Task<int> RunAsync(string keys, NodeArguments arguments)
    {
        await using WebApplication application = OwnNode.CreateBuilder(arguments.Ids[0], arguments, tls: true, isTyped: true).Build();
        await application.StartAsync();
        await NodeCommands.ServeAsync([Of(application, keys)]);
        await application.StopAsync();
        return 0;
    }

    /// <summary>Runs a node that accepts the writes of the key-value sample.</summary>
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
        application.MapPut("/kv/{key}", Of(application, keys).RespondAsync);
        await application.RunAsync();
        return 0;
    }

    /// <summary>Writes the next key. The raw command is not used.</summary>
    public async ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> command) =>
        await PutAsync(keys.Next(), KeySequence.Value).ConfigureAwait(false) > 0;

    public async ValueTask<bool> ReadAsync() => (await _store.ReadAsync(_raft).ConfigureAwait(false)).ContainsKey(keys.Next());

    private static TypedNode Of(WebApplication application, string keys) =>
        new(application.Services, new KeySequence(int.Parse(keys, CultureInfo.InvariantCulture)));

    /// <summary>The first write of a cluster creates all keys.</summary>
    private Task<ulong> PutAsync(string key, string value) =>
        _store.Commands.ProposeAsync(_client, new(key, value, Fill: _store.State.IsEmpty ? keys.Count : 0));

    private async Task RespondAsync(HttpContext context)
    {
        ulong index = await PutAsync((string)context.Request.RouteValues["key"]!, context.Request.Query["value"]!);
        await context.Response.WriteAsync(index.ToString(CultureInfo.InvariantCulture));
    }
}
