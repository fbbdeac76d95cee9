using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Probe;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Tests.Simulation.Leaks;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Containment;

internal sealed class ObserverDisclosureTests
{
    [Test]
    public async Task Shared_observers_learn_no_private_address_and_probes_are_told_which_are_private()
    {
        using var fleet = new LeakFleet(seed: 1, users: 2);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var probe = new AdmitProbe
        {
            Name = "home",
            Key = ByteString.CopyFrom(key.ExportSubjectPublicKeyInfo()),
            Network = "AS1",
        };
        fleet.Leader.Request(new Command { AdmitProbe = probe });
        fleet.Enable();
        string[] voters = [.. fleet.World.Log.Voters.Select(voter => voter.Addresses[0])];
        Assert.That(TestedBy("globalping"), Is.EquivalentTo(voters));
        Assert.That(TestedBy("check-host"), Is.EquivalentTo(voters));
        Assert.That(TestedBy("url"), Has.Length.EqualTo(8));

        string own = fleet.Fleet.Nodes[fleet.Leader.Description.Name].Address;
        ProbeWork work = await AskAsync(ProbeSignature.Create("home", key, own, fleet.World.UnixMs / 1_000));
        Assert.That(work.Servers.Select(server => server.Address), Is.EquivalentTo(voters));
        Assert.That(work.PrivateServers.Select(server => server.Address), Is.EquivalentTo(TestedBy("url").Except(voters)));
        Assert.That((await AskAsync("")).PrivateServers, Is.Empty);

        FleetData onExit = Extract.For(fleet.Fleet, work.PrivateServers[0].Node);
        Assert.That(
            fleet.Fleet.Nodes.Keys.Where(name => Disclosure.HidesDomain(onExit, name, isExitView: true)),
            Is.EquivalentTo(work.PrivateServers.Select(server => server.Node))
        );

        string[] TestedBy(string kind) => [.. ReachTargets.Servers(fleet.Fleet, new Source(kind)).Select(node => node.Address)];

        async Task<ProbeWork> AskAsync(string authorization)
        {
            using var body = new MemoryStream();
            var http = new DefaultHttpContext
            {
                Request = { Method = "GET", Path = $"/{fleet.Fleet.Bans.Page}" },
                Response = { Body = body },
            };
            http.Request.Headers.Authorization = authorization;
            http.Request.Headers[ObserversPage.Purpose] = ObserversPage.Work;
            await new ObserversPage(fleet.World.Log.State, fleet.Leader.Proposer, fleet.Leader.Description).AnswerAsync(http);
            return ProbeList.Read(body.ToArray())!;
        }
    }

    [Test]
    public async Task A_probe_sends_nothing_to_a_private_server()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var check = new TransferCheck(new PageAddress("vpn.example.com", "page", true, []));

        (ReachClass reach, _) = await check.TryAsync((IPEndPoint)listener.LocalEndpoint, onlyConnects: true, CancellationToken.None);

        using Socket accepted = await listener.AcceptSocketAsync();
        Assert.That((reach, await accepted.ReceiveAsync(new byte[1].AsMemory())), Is.EqualTo((ReachClass.Ok, 0)));
    }

    private sealed record Source(string Kind) : IReachSource
    {
        public string Name => Kind;

        public Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken) =>
            Task.FromResult<ReachResult?>(null);
    }
}
