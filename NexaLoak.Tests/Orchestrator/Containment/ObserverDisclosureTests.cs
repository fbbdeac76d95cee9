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
using NexaLoak.Orchestrator.Providers.Reach.Url;
using NexaLoak.Tests.Simulation.Leaks;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Containment;

internal sealed class ObserverDisclosureTests
{
    [Test]
    public async Task Third_parties_learn_no_private_address_and_probes_are_told_which_are_private()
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
        Assert.That(TestedBy(KindOfUrl("")), Is.EquivalentTo(voters));
        Assert.That(TestedBy(KindOfUrl(", \"own\": false")), Is.EquivalentTo(voters));
        string[] all = TestedBy(KindOfUrl(", \"own\": true"));
        Assert.That(all, Has.Length.EqualTo(8));

        string own = fleet.Fleet.Nodes[fleet.Leader.Description.Name].Address;
        ProbeWork work = await AskAsync(ProbeSignature.Create("home", key, own, fleet.World.UnixMs / 1_000));
        Assert.That(work.Servers.Select(server => server.Address), Is.EquivalentTo(voters));
        Assert.That(work.PrivateServers.Select(server => server.Address), Is.EquivalentTo(all.Except(voters)));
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
    public void A_third_party_neither_counts_as_an_observer_of_private_servers_nor_keeps_its_results_for_them()
    {
        using var fleet = new LeakFleet(seed: 1, users: 2);
        Assert.That(ContainmentReview.Unobserved(fleet.Fleet), Is.Empty);
        fleet.World.Censor.Kind = KindOfUrl("");
        fleet.Run(TimeSpan.FromMinutes(2));
        Assert.That(ContainmentReview.Unobserved(fleet.Fleet).Single().You, Does.Contain("\"own\": true"));
        Assert.That(Tested(), Has.Exactly(8).Items);

        fleet.Enable();
        fleet.Run(TimeSpan.FromMinutes(2));
        Assert.That(Tested(), Is.EquivalentTo(fleet.World.Log.Voters.Select(voter => voter.Name)));

        IEnumerable<string> Tested() => fleet.Fleet.Bans.Observers.Values.SelectMany(observer => observer.Servers.Keys).Distinct();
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

    private static string KindOfUrl(string fields)
    {
        using var http = new HttpClient();
        string config = $$"""{ "observers": [{ "name": "home", "url": "http://127.0.0.1/{address}"{{fields}} }] }""";
        return new ObservationDocument([new UrlSourceReader(http)]).Read(config).Sources.Single().Kind;
    }

    private sealed record Source(string Kind) : IReachSource
    {
        public string Name => Kind;

        public Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken) =>
            Task.FromResult<ReachResult?>(null);
    }
}
