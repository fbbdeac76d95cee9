using System.Security.Cryptography;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>Third-party probes know the path of the test page. Only a registered agent gets more than the page there.</summary>
[Parallelizable]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ServerListTests : IDisposable
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly FakeLog _log = new();
    private readonly FakeRaft _raft;

    public ServerListTests()
    {
        _raft = new FakeRaft(_log);
        _raft.Lead(term: 1);
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
        _log.Send(FleetBuilder.Done(_log.Send(FleetBuilder.Assign(1)).OperationId));
        _log.Send(new Command { OpenPage = new OpenPage { Path = "abc" } });
        ByteString key = ByteString.CopyFrom(_key.ExportSubjectPublicKeyInfo());
        _log.Send(new Command { AdmitProbe = new AdmitProbe { Name = "home", Key = key, Network = "AS64501", Country = "IR" } });
    }

    private static long Now => DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    public void Dispose() => _key.Dispose();

    [Test]
    public async Task An_agent_gets_all_servers_until_it_is_revoked()
    {
        Assert.That(await ListAsync("n2", Sign(2, Now)), Is.EqualTo(["n1", "n2", "n3"]));
        Revoke();
        Assert.That(await ListAsync("n2", Sign(2, Now)), Is.Empty);
    }

    [Test]
    public async Task Without_a_signature_a_server_names_only_itself_and_only_while_DNS_does()
    {
        Assert.That(await ListAsync("n1", ""), Is.EqualTo(["n1"]));
        Assert.That(await ListAsync("n2", ""), Is.Empty);
    }

    [Test]
    public async Task A_signature_counts_for_one_key_one_server_and_one_hour()
    {
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string[] headers =
        [
            ProbeSignature.Create("home", other, FleetBuilder.Address(2), Now), Sign(3, Now), Sign(2, Now - 7_200), Sign(2, Now + 7_200),
            "Probe", $"Probe home {Now} ", $"Probe home {Now} !", $"Probe home {Now} AB", $"Probe home {long.MaxValue} AAAA",
        ];
        foreach (string header in headers)
        {
            Assert.That(await ListAsync("n2", header), Is.Empty, header);
        }
    }

    [Test]
    public async Task An_agent_gets_the_list_through_an_entry_server()
    {
        _log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2 } } });
        Assert.That(_log.Send(new Command { SetEntry = new SetEntry { Name = "n3", IsEntry = true } }).Reason, Is.Empty);
        Assert.That(await ListAsync("n2", Sign(3, Now)), Is.EqualTo(["n1", "n2", "n3"]));
    }

    [Test]
    public void An_agent_does_not_accuse_a_crashed_server()
    {
        _log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        var round = new ProbeRound { Number = 1, Control = ReachClass.Ok };
        round.Sights.AddRange(
            from id in Enumerable.Range(2, 2)
            select new ReachSight { Node = $"n{id}", Address = FleetBuilder.Address(id), Reach = ReachClass.Dark });
        ByteString signature = ByteString.CopyFrom(_key.SignData(round.ToByteArray(), HashAlgorithmName.SHA256));
        _log.Send(new Command { ReportProbe = new ReportProbe { Name = "home", Round = round.ToByteString(), Signature = signature } });

        Assert.That(_log.State.View.Fleet.Bans.Observers["probe/home"].Servers.Keys, Is.EqualTo(["n2"]));
    }

    [Test]
    public void An_exit_node_can_verify_an_agent_without_knowing_where_it_is()
    {
        FleetData view = Extract.For(_log.State.View.Fleet, "n2");

        Assert.That(ProbeSignature.IsValid(Sign(2, Now), view.Bans, FleetBuilder.Address(2), Now), Is.True);
        Assert.That(view.Bans.Probes["home"], Has.Property("Network").Empty.And.Property("Country").Empty);
    }

    [Test]
    public async Task An_unsigned_report_does_not_reach_the_log([Values] bool isExit)
    {
        Assert.That((await ReportAsync([], isExit), _raft.Forwarded), Is.EqualTo((403, 0)));
        Assert.That((await ReportAsync(_key.SignData([], HashAlgorithmName.SHA256), isExit), _raft.Forwarded), Is.EqualTo((202, 1)));
    }

    [Test]
    public async Task An_exit_node_without_keys_leaves_the_check_to_its_voter()
    {
        Revoke();
        Assert.That(await ReportAsync([], isExit: false), Is.EqualTo(403));
        Assert.That(await ReportAsync([], isExit: true), Is.EqualTo(202));
    }

    [Test]
    public async Task An_agent_downloads_more_than_a_censor_lets_pass_before_a_freeze()
    {
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { Request = { Method = "GET" }, Response = { Body = body } };
        await SendAsync(context, ObserversPage.Download, "n1", isExit: false);
        Assert.That((body.Length, context.Response.ContentLength), Is.EqualTo((65_536L, (long?)65_536)));
    }

    private void Revoke() => _log.Send(new Command { AdmitProbe = new AdmitProbe { Name = "home", IsOver = true } });

    private string Sign(int node, long time) => ProbeSignature.Create("home", _key, FleetBuilder.Address(node), time);

    private async Task<string[]> ListAsync(string node, string authorization)
    {
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { Request = { Method = "GET" }, Response = { Body = body } };
        context.Request.Headers.Authorization = authorization;
        Assert.That(await SendAsync(context, ObserversPage.Work, node, isExit: false), Is.EqualTo(200));
        return [.. ProbeWork.Parser.ParseFrom(body.ToArray()).Servers.Select(server => server.Node)];
    }

    private async Task<int> ReportAsync(byte[] signature, bool isExit)
    {
        using var body = new MemoryStream(new ReportProbe { Name = "home", Signature = ByteString.CopyFrom(signature) }.ToByteArray());
        return await SendAsync(new DefaultHttpContext { Request = { Method = "POST", Body = body } }, ObserversPage.Sights, "n1", isExit);
    }

    private async Task<int> SendAsync(DefaultHttpContext context, string purpose, string node, bool isExit)
    {
        context.Request.Path = "/abc";
        context.Request.Headers[ObserversPage.Purpose] = purpose;
        var self = new NodeDescription("c1", node, "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        var page = new ObserversPage(_log.State, new FleetProposer(_raft, TimeProvider.System), self with { IsExit = isExit });
        await page.AnswerAsync(context);
        return context.Response.StatusCode;
    }
}
