using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The fleet's first minutes. The founders start in any order, and the operator takes each step as soon as possible.</summary>
internal sealed class Founding(World world, UserModel users, OperatorApi api, OperatorConfigs configs)
{
    private const int MaxStartSeconds = 12;

    private Server[] _founders = [];

    public void Begin()
    {
        _founders = [.. Enumerable.Range(0, world.Scenario.Founders).Select(_ => world.AddServer())];
        foreach (Server founder in _founders)
        {
            founder.Found((ulong)founder.Number);
            world.After(TimeSpan.FromSeconds(world.Random.Next(MaxStartSeconds)), founder.Start);
        }

        world.Log.SetVoters(_founders);
    }

    public void Advance()
    {
        if (!world.Fleet.Secrets.Secrets.ContainsKey(SecretNames.Acme))
        {
            if (_founders[0] is { IsConnected: true, ReadsSecrets: true, Process: { } first } founder)
            {
                founder.Receive();
                world.Disturb($"the operator asks {founder.Name} for a certificate");
                first
                    .Get<IFleetSecrets>()
                    .SetAsync(SecretNames.Acme, CertificateAuthority.Account, "operator", CancellationToken.None)
                    .Finish();
            }
        }
        else if (
            world.Fleet.Secrets.Secrets.ContainsKey(SecretNames.DomainTls)
            && world.Fleet.Nodes.Count == _founders.Length
            && world.Log.ReadyLeader is { } leader
        )
        {
            Configure(leader);
        }
    }

    private void Configure(NodeProcess leader)
    {
        world.Disturb("the operator sets the configs and adds users");
        api.Call(RealityKeyOperations.Import, new() { ["privateKey"] = DrawnOperations.FirstRealityKey });
        api.Call(VpnOperations.SetTemplate, new() { ["content"] = VpnTemplates.First });
        configs.Upload(leader);
        users.AddAll(leader);
        foreach (Server founder in world.Scenario.HasRelays ? _founders : [])
        {
            api.Call(RelayOperations.EnableServer, new() { ["server"] = founder.Name });
        }

        world.IsFounded = true;
    }
}
