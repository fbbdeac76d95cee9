using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Benchmarks.Cluster.Workload;
using Raft.Core.Consensus;
using Raft.Core.Hosting;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Benchmarks.Cluster.Own.Node;

/// <summary>A node of ours as an application hosts it: TLS, FASTER's storage, default limits, snapshots.</summary>
internal sealed class OwnNode(IRaft raft, KeyValueState state, CountingStorage storage, Func<long> messages) : IMeasuredNode
{
    public const string PlainText = "plain-text";

    private const int ElectionTicks = 10;

    /// <inheritdoc/>
    public bool Leads => raft.Status.Role == Role.Leader;

    /// <inheritdoc/>
    public KeyValueState State => state;

    /// <inheritdoc/>
    public long Syncs => storage.Syncs;

    /// <inheritdoc/>
    public long Messages => messages();

    /// <summary>Runs the nodes of one process.</summary>
    /// <param name="args">Those of <see cref="NodeArguments"/>, after <see cref="PlainText"/> where the nodes talk without TLS.</param>
    public static async Task<int> RunAsync(string[] args)
    {
        switch (args[0])
        {
            case StreamFloor.Name:
                return await StreamFloor.RunAsync(args[1..]);
            case TypedNode.Embedded:
                return await TypedNode.RunAsync(args[1], NodeArguments.Read(args[2..]));
            case TypedNode.Service:
                return await TypedNode.ServeAsync(args[1], args[2], NodeArguments.Read(args[3..]));
        }

        bool tls = args[0] != PlainText;
        var arguments = NodeArguments.Read(tls ? args : args[1..]);
        using var sent = new SentMessages();
        WebApplication[] applications = [.. arguments.Ids.Select(id => CreateBuilder(id, arguments, tls, isTyped: false).Build())];
        await Task.WhenAll(applications.Select(static application => application.StartAsync()));

        // The count is the process's: the first node tells it for all.
        await NodeCommands.ServeAsync([.. applications.Select((application, i) => new OwnNode(
            application.Services.GetRequiredService<IRaft>(),
            application.Services.GetRequiredService<KeyValueState>(),
            (CountingStorage)application.Services.GetRequiredService<IRaftStorage>(),
            () => i == 0 ? sent.Count() : 0))]);
        await Task.WhenAll(applications.Select(static application => application.StopAsync()));
        return 0;
    }

    /// <inheritdoc/>
    public async ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> command)
    {
        try
        {
            await raft.ProposeAsync(command).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is NotLeaderException or ProposalDroppedException or OutcomeUnknownException)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> ReadAsync()
    {
        try
        {
            await raft.ReadBarrierAsync(ReadConsistency.Linearizable).ConfigureAwait(false);
            return state.Contains(0);
        }
        catch (NotLeaderException)
        {
            return false;
        }
    }

    public static WebApplicationBuilder CreateBuilder(int id, NodeArguments arguments, bool tls, bool isTyped)
    {
        // Like the peers, the node neither reads nor watches configuration files.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore();
        IRaftBuilder node = builder.Services.AddRaft(options =>
        {
            options.ClusterId = LocalCluster.Id;
            options.NodeId = (ulong)id;
            for (int i = 1; i <= arguments.Addresses.Count; i++)
            {
                options.Peers[i.ToString(CultureInfo.InvariantCulture)] = $"{(tls ? "https" : "http")}://{arguments.Addresses[i - 1]}";
            }

            if (tls)
            {
                options.Tls.Certificate = Path.Combine(arguments.Folder, $"{id}.crt");
                options.Tls.Key = Path.Combine(arguments.Folder, $"{id}.key");
                options.Tls.Authority = Path.Combine(arguments.Folder, "ca.crt");
            }

            options.Listen = arguments.Listen[id - 1];
            options.Snapshots = isTyped ? new() : new SnapshotPolicy { Entries = (ulong)arguments.SnapshotEntries, Bytes = long.MaxValue };
            options.Transport.AllowPlaintextOnLoopback = !tls;
            options.TickInterval = arguments.ElectionTimeout / ElectionTicks;
            options.Consensus = options.Consensus with
            {
                ElectionTicks = ElectionTicks,
                LeaseReads = arguments.Lease,
                TickMicroseconds = (long)options.TickInterval.TotalMicroseconds,
            };
        }).UseGrpcTransport();
        string data = Path.Combine(arguments.Folder, $"node{id}");
        builder.Services.AddSingleton<IRaftStorage>(_ => new CountingStorage(FasterRaftStorage.Open(new FasterStorageOptions { Directory = data })));
        if (isTyped)
        {
            node.UseSessions<TypedStore>();
        }
        else
        {
            builder.Services.AddSingleton<KeyValueState>().AddSingleton<IStateMachine, OwnStateMachine>();
        }

        return builder;
    }
}
