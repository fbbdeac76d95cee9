using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Core.Consensus;
using Raft.Core.Groups;
using Raft.Core.Hosting;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Storage;
using Raft.Core.Transport;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Groups.Hosted;

/// <summary>Hosted nodes with groups, on a network and disks in memory. Nodes 1 to 3 are the founders.</summary>
internal sealed class GroupCluster : IAsyncDisposable
{
    private readonly Dictionary<int, IHost> _hosts = [];

    public string Id { get; } = $"groups-{Guid.NewGuid():N}";

    public InMemoryNetwork Network { get; } = new();

    public Dictionary<int, MemoryGroupStorage> Disks { get; } = [];

    public Action<RaftHostOptions> Configure { get; set; } = static _ => { };

    public Action<IRaftBuilder> UseGroups { get; init; } = static raft => raft.UseGroups<WordSet>();

    public RaftGroups this[int node] => Services(node).GetRequiredService<RaftGroups>();

    public IServiceProvider Services(int node) => _hosts[node].Services;

    public static NodeId NodeOf(int node) => new((ulong)node);

    public async Task StartAsync(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            Disks.TryAdd(node, new MemoryGroupStorage());
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            UseGroups(builder.Services.AddRaft(options => Describe(options, node)));
            builder.Services.AddSingleton<IRaftStorage>(Disks[node].Catalog).AddSingleton<IGroupStorage>(Disks[node]);
            builder.Services.AddSingleton(_ => Network.CreateTransport(NodeOf(node)));
            builder.Services.AddHealthChecks().AddRaftGroups();
            IHost host = builder.Build();
            await host.StartAsync();
            _hosts.Add(node, host);
        }
    }

    public async Task StopAsync(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            _hosts.Remove(node, out IHost? host);
            await host!.StopAsync();
            await ((IAsyncDisposable)host).DisposeAsync();
        }
    }

    public Task<RaftGroup[]> CreateAsync(int count) => Task.WhenAll(Enumerable.Range(0, count).Select(i => this[1].CreateAsync($"g{i}")));

    public static Task WriteAsync(RaftGroup group, string word) =>
        RetryAsync(async () => await group.Raft.ForwardAsync(Encoding.UTF8.GetBytes(word)));

    public static Task RetryAsync(Func<Task> call) => Eventually.RepeatAsync(() => TryAsync(call), "a command commits");

    public async Task<IReadOnlyCollection<string>> ReadAsync(int node, string name) =>
        (await this[node].GetAsync(name))!.GetStateMachine<WordSet>().Words;

    public Task WhenHealthyAsync(int groups) =>
        Eventually.Holds(
            () => _hosts.Keys.All(node => this[node].List().Count == groups && this[node].GetHealth().State == RaftHealthState.Healthy),
            $"{groups} healthy groups on all nodes"
        );

    public Task WhenLeadingAsync(params int[] counts) =>
        Eventually.ReadsAsync(
            () => Task.FromResult(string.Join(' ', _hosts.Keys.Order().Select(node => this[node].List().Count(Leads)))),
            leading => leading == string.Join(' ', counts),
            $"the nodes lead {string.Join(' ', counts)} groups"
        );

    /// <summary>Repeats a change until the catalog's leader shows its result.</summary>
    public Task ChangeMembersAsync(ConfigurationChange change, params int[] voters) =>
        Eventually.RepeatAsync(
            async () =>
            {
                IRaft? leader = _hosts.Keys.Select(node => Services(node).GetRequiredService<IRaft>()).FirstOrDefault(Leads);
                if (leader?.Status.Configuration is { IsJoint: false } now && now.Voters.SequenceEqual(voters.Select(NodeOf)))
                {
                    return true;
                }

                await TryAsync(async () => await (leader ?? throw new NotLeaderException(default)).ChangeMembershipAsync(change));
                return false;
            },
            $"the cluster applies {change}"
        );

    public async ValueTask DisposeAsync() => await StopAsync([.. _hosts.Keys]);

    private static bool Leads(RaftGroup group) => Leads(group.Raft);

    private static bool Leads(IRaft raft) => raft.Status.Role == Role.Leader;

    private static async Task<bool> TryAsync(Func<Task> call)
    {
        try
        {
            await call();
            return true;
        }
        catch (Exception error)
            when (error is NotLeaderException or OutcomeUnknownException or ProposalDroppedException or MembershipChangeException)
        {
            return false;
        }
    }

    private void Describe(RaftHostOptions options, int node)
    {
        (options.ClusterId, options.NodeId, options.Join) = (Id, (ulong)node, node > 3);
        options.TickInterval = RealTime.Tick;
        options.GrowThreadPool = false;
        options.Groups = new RaftGroupOptions { Timeout = Eventually.Limit };
        options.Transport.AllowPlaintextOnLoopback = true;
        foreach (int peer in new[] { 1, 2, 3, node })
        {
            options.Peers[$"{peer}"] = $"http://127.0.0.1:{peer}";
        }

        Configure(options);
    }
}
