using System.Net;
using System.Net.Security;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.ControlChannel.Joining;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Fleet.Scale;

/// <summary>Three voters and an exit node on loopback, each with a V2Ray that redirects all traffic to the DNS emulator.</summary>
internal sealed class ScaleFleet(CloudflareEmulator dns, string? program) : IAsyncDisposable
{
    private const string Domain = "vpn.example.com";
    private const int VoterCount = 3;

    // Far below the default, so that snapshots are taken during the run.
    private const int SnapshotEntries = 200;

    private readonly FleetPlan _plan = LoopbackPlan.Create("figures", VoterCount, Domain, dns);
    private readonly ScratchFolder _scratch = new();
    private readonly ChildLauncher _launcher = new();
    private readonly CancellationTokenSource _end = new();
    private readonly List<MeasuredNode> _nodes = [];
    private Task[] _sessions = [];
    private string _thumbprint = "";

    public IEnumerable<MeasuredNode> Voters => _nodes.Take(VoterCount);

    public MeasuredNode Exit => _nodes[VoterCount];

    public IPEndPoint ExitService => new(LoopbackPlan.AddressOf(VoterCount + 1), _plan.VpnPort);

    public Uri VoterApi => new($"http://{LoopbackPlan.AddressOf(1)}:{_plan.ApiPort}/");

    public string VoterData => Path.Combine(FolderOf(1), "data");

    /// <summary>Trusts the engines' certificate, and no other.</summary>
    public SslClientAuthenticationOptions Tls =>
        new() { TargetHost = Domain, RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == _thumbprint };

    public async Task StartAsync(int users)
    {
        FleetFolder.Write(Path.GetDirectoryName(FolderOf(1))!, _plan);
        await SeededUsers.WriteAsync([.. Enumerable.Range(1, VoterCount).Select(Add)], users);
        await Task.WhenAll(_nodes.Select(node => node.StartAsync("readyz")));
        using var voter = new OperatorClient(VoterData);
        string certificate = Path.Combine(_scratch.Path, "site.pem");
        _thumbprint = TlsTemplate.WriteCertificate(certificate, Domain);
        await voter.PostAsync("vpn?author=figures", TlsTemplate.Document(certificate, dns.ApiBaseAddress.Port), CancellationToken.None);
        await JoinAsync(voter, VoterCount + 1);
        Add(VoterCount + 1);
        await Exit.StartAsync("readyz");
        await ScaleClient.UntilAsync(() => Task.FromResult(dns.Records.Length >= VoterCount), "the servers are in DNS");
        await JoinAsync(voter, VoterCount + 2);
        _sessions =
        [
            .. _plan.Nodes.Select(
                (node, i) =>
                    OnlineUsers.ReportAsync(
                        FolderOf(VoterCount + 2),
                        new IPEndPoint(node.Address, _plan.FleetPort),
                        i == 0 ? users : 0,
                        _end.Token
                    )
            ),
        ];
    }

    /// <summary>Throws the error that has ended the reports of the online users, if any.</summary>
    public Task RequireReportsAsync() => Task.WhenAll(_sessions.Where(session => session.IsCompleted));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_sessions).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _nodes.ForEach(node => node.Dispose());
        _end.Dispose();
        _launcher.Dispose();
        await _scratch.DisposeAsync();
    }

    private string FolderOf(int number) => Path.Combine(_scratch.Path, "fleet", $"n{number}");

    private string Add(int number)
    {
        string file = Path.Combine(FolderOf(number), FleetFolder.ConfigurationFile);
        JsonNode root = JsonNode.Parse(File.ReadAllText(file))!;
        (root["vpn"]!["run"], root["vpn"]!["program"], root["runtimeDirectory"]) = ("child", "/usr/bin/v2ray", "run");
        (root["detection"] ??= new JsonObject())["checkTargets"] = new JsonArray();
        (root["raft"] ??= new JsonObject())["snapshotEntries"] = SnapshotEntries;
        File.WriteAllText(file, root.ToJsonString());
        _nodes.Add(new MeasuredNode(FolderOf(number), new IPEndPoint(LoopbackPlan.AddressOf(number), _plan.ApiPort), program));
        return file;
    }

    private async Task JoinAsync(OperatorClient voter, int number)
    {
        string text = await voter.PostAsync($"join-token?name=n{number}", "", CancellationToken.None);
        JoinToken token = JoinToken.TryParse(text, out JoinToken? parsed) ? parsed : throw new InvalidOperationException(text);
        var files = new ServerFiles(FolderOf(number), _launcher);
        var joiner = new Joiner(token, new JoinWish("", LoopbackPlan.AddressOf(number), 0, "", ""), files.PrepareKey(), "data");
        await files.WriteAsync(await joiner.JoinAsync(CancellationToken.None), CancellationToken.None);
    }
}
