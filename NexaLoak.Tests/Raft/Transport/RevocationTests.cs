using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Transport;

/// <summary>What becomes of a node whose certificate is revoked, and of the others.</summary>
[TestFixture]
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class RevocationTests
{
    private static readonly NodeId _one = new(1);
    private static readonly NodeId _two = new(2);
    private static readonly Regex _refusal = new("CN=3.* is revoked");
    private static readonly TimeSpan _look = TimeSpan.FromSeconds(10);

    [Test]
    public async Task A_node_that_starts_with_the_file_refuses_the_revoked_one_as_caller_and_as_called()
    {
        await using var cluster = new TransportCluster(3);
        using var watcher = new Watcher(cluster);
        using NodeCertificate lost = cluster.Authority.IssueNode(_two);
        watcher.Write(cluster.Authority.Revoke(lost.Certificate));
        await using TransportNode one = await watcher.StartAsync();
        await using TransportNode two = await StartAsync(cluster, 2, lost);
        TransportNode three = await cluster.StartAsync(3);

        await GrpcRaftTransportTests.SendUntil(two, TransportCluster.Heartbeat(2, 1), () => Warns(one, "A connection from", "CN=2", "is revoked"));
        await GrpcRaftTransportTests.SendUntil(one, TransportCluster.Heartbeat(1, 2), () => Warns(one, "Can't reach node 2", "CN=2", "is revoked"));
        await ReachEachOther(one, three, 3, term: 1);

        Assert.That(two.Listener.Messages, Is.Empty);
        Assert.That(one.Listener.Messages.Select(static m => m.From), Has.None.EqualTo(_two));
    }

    [Test]
    public async Task Open_connections_with_a_revoked_node_are_closed_in_both_directions_and_those_with_others_live_on()
    {
        await using var cluster = new TransportCluster(3);
        using var watcher = new Watcher(cluster);
        using NodeCertificate lost = cluster.Authority.IssueNode(_two);
        await using TransportNode one = await watcher.StartAsync();
        await using TransportNode two = await StartAsync(cluster, 2, lost);
        TransportNode three = await cluster.StartAsync(3);
        await ReachEachOther(one, two, 2, term: 1);
        await ReachEachOther(one, three, 3, term: 1);

        watcher.Write(cluster.Authority.Revoke(lost.Certificate));
        watcher.Time.Advance(_look);

        await Eventually.Holds(() => Warns(one, "Lost node 2", "is revoked"), "the connection to node 2 is closed");
        await Eventually.Holds(() => Warns(two, "Lost node 1"), "the connection from node 2 is closed");
        await GrpcRaftTransportTests.SendUntil(two, TransportCluster.Heartbeat(2, 1, term: 2), () => Warns(two, "Can't reach node 1"));
        await GrpcRaftTransportTests.SendUntil(one, TransportCluster.Heartbeat(1, 2, term: 2), () => Warns(one, "Can't reach node 2", "is revoked"));
        await ReachEachOther(one, three, 3, term: 2);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(two.Listener.Messages.Select(static m => m.Term), Has.None.EqualTo(2));
            Assert.That(one.Listener.Messages.Where(static m => m.From == _two).Select(static m => m.Term), Has.None.EqualTo(2));
            Assert.That(three.Log.Warnings, Is.Empty);
            Assert.That(one.Log.Warnings, Has.None.Contains("node 3"));
        }
    }

    [Test]
    public async Task A_node_with_a_new_certificate_is_let_in_again()
    {
        await using var cluster = new TransportCluster(2);
        using var watcher = new Watcher(cluster);
        using NodeCertificate lost = cluster.Authority.IssueNode(_two);
        watcher.Write(cluster.Authority.Revoke(lost.Certificate));
        await using TransportNode one = await watcher.StartAsync();

        Assert.That(await CanCall(cluster, lost), Is.False);
        Assert.That(await CanCall(cluster, cluster.Authority.IssueNode(_two)));
    }

    [Test]
    public async Task A_file_that_is_half_written_takes_no_revocation_back([Values("cut", "empty", "missing", "binary", "a folder")] string state)
    {
        await using var cluster = new TransportCluster(2);
        using var watcher = new Watcher(cluster);
        using NodeCertificate lost = cluster.Authority.IssueNode(_two);
        string list = cluster.Authority.Revoke(lost.Certificate);
        watcher.Write(list);
        await using TransportNode one = await watcher.StartAsync();

        watcher.Spoil(state, list);
        Assert.That(await CanCall(cluster, lost), Is.False);
        Assert.That(await CanCall(cluster, lost), Is.False, "the file is as it was at the last look");

        // What can't be read never counts; what can is what the one who wrote it wants, once it has stood for a while.
        watcher.Time.Advance(_look);
        watcher.Time.Advance(_look);
        bool readable = state is "empty" or "missing";
        Assert.That(await CanCall(cluster, lost), Is.EqualTo(readable));
        Assert.That(watcher.Log.Warnings.Count(static w => w.Contains("revoked.pem", StringComparison.Ordinal)), Is.EqualTo(readable ? 0 : 1));
    }

    [Test]
    public async Task A_revocation_counts_at_once_even_when_the_file_names_others_no_more()
    {
        await using var cluster = new TransportCluster(2);
        using var watcher = new Watcher(cluster);
        using NodeCertificate first = cluster.Authority.IssueNode(_two);
        using NodeCertificate second = cluster.Authority.IssueNode(_two);
        watcher.Write(cluster.Authority.Revoke(first.Certificate));
        await using TransportNode one = await watcher.StartAsync();

        watcher.Write(cluster.Authority.Revoke(second.Certificate));

        Assert.That(await CanCall(cluster, second), Is.False);
        Assert.That(await CanCall(cluster, first), Is.False);
        watcher.Time.Advance(_look);
        Assert.That(await CanCall(cluster, second), Is.False);
        Assert.That(await CanCall(cluster, first));
    }

    [Test]
    public async Task A_list_counts_when_its_authority_is_trusted()
    {
        using var next = ClusterCertificateAuthority.Create(TransportCluster.Id);
        await using var cluster = new TransportCluster(2);
        using var watcher = new Watcher(cluster);
        using NodeCertificate lost = next.IssueNode(_two);
        watcher.Write(next.Revoke(lost.Certificate));
        await using TransportNode one = await watcher.StartAsync();
        Assert.That(watcher.Log.Warnings.Single(), Does.Contain("no trusted authority has signed it"));

        watcher.Trust(cluster.Authority, next);

        Assert.That(await CanCall(cluster, lost), Is.False);
        Assert.That(await CanCall(cluster, next.IssueNode(_two)));
    }

    [Test]
    public async Task A_node_does_not_start_with_a_file_that_is_half_written()
    {
        await using var cluster = new TransportCluster(2);
        using var watcher = new Watcher(cluster);
        using NodeCertificate lost = cluster.Authority.IssueNode(_two);
        watcher.Spoil("cut", cluster.Authority.Revoke(lost.Certificate));

        Assert.That(watcher.StartAsync, Throws.TypeOf<CertificateException>().With.Message.Contains("revoked.pem").And.Message.Contains("cut off"));
    }

    [Test]
    [Long]
    public async Task A_hosted_cluster_goes_on_without_a_member_that_is_revoked()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = new HostedCluster(3) { Configure = options => options.Tls.Revoked = folder.File("revoked.pem") };
        await cluster.StartAsync();
        var writer = new SteadyWriter(cluster);
        await writer.GoesOnAsync();

        await File.WriteAllTextAsync(folder.File("revoked.pem"), cluster.Revoke(3));

        foreach (int id in cluster.Ids[..2])
        {
            await Eventually.Holds(() => cluster.Logs[id].Warnings.Any(static w => _refusal.IsMatch(w)), $"node {id} refuses node 3");
        }

        await writer.GoesOnAsync();
        await writer.StopAsync();
    }

    private static bool Warns(TransportNode node, params string[] words)
        => node.Log.Warnings.Any(warning => words.All(word => warning.Contains(word, StringComparison.Ordinal)));

    private static Task<bool> CanCall(TransportCluster cluster, NodeCertificate certificate)
        => PeerAuthenticationTests.CanCall(cluster.EndPoints[_one], PeerAuthenticationTests.WithCertificate(certificate));

    private static Task<TransportNode> StartAsync(TransportCluster cluster, ulong node, NodeCertificate certificate)
    {
        var credentials = new PeerAuthentication(certificate, [X509CertificateLoader.LoadCertificate(cluster.Authority.Certificate.RawData)]);
        return TransportNode.StartAsync(
            TransportCluster.Identity(node), cluster.EndPoints[new NodeId(node)], cluster.Addresses, credentials, TransportCluster.FastOptions());
    }

    /// <summary>Sends a message each way, and waits until both senders know that they are heard.</summary>
    private static async Task ReachEachOther(TransportNode one, TransportNode other, ulong id, ulong term)
    {
        await GrpcRaftTransportTests.SendUntil(one, TransportCluster.Heartbeat(1, id, term), () => HasHeard(other, 1));
        await GrpcRaftTransportTests.SendUntil(other, TransportCluster.Heartbeat(id, 1, term), () => HasHeard(one, id));
        await Eventually.Holds(() => Takes(one, id) && Takes(other, 1), "both have heard back");

        bool HasHeard(TransportNode node, ulong from) => node.Listener.Messages.Any(m => m.From == new NodeId(from) && m.Term == term);

        static bool Takes(TransportNode node, ulong peer)
            => node.Log.Informations.Any(line => line.StartsWith($"Connected to node {peer} at", StringComparison.Ordinal) && line.Contains("for messages", StringComparison.Ordinal));
    }

    /// <summary>Node 1, which reads what is revoked from a file, by a clock that the test moves.</summary>
    private sealed class Watcher : IDisposable
    {
        private readonly TransportCluster _cluster;
        private readonly TemporaryFolder _folder = new();
        private PeerAuthentication? _credentials;

        public Watcher(TransportCluster cluster)
        {
            _cluster = cluster;
            Trust(cluster.Authority);
            using NodeCertificate certificate = cluster.Authority.IssueNode(_one, validity: TimeSpan.FromDays(3000));
            certificate.Save(_folder.File("node.crt"), _folder.File("node.key"));
        }

        public ManualTimeProvider Time { get; } = new();

        /// <summary>What the credentials say.</summary>
        public LogSink Log { get; } = new();

        private string Revoked => _folder.File("revoked.pem");

        public void Trust(params ClusterCertificateAuthority[] authorities)
            => File.WriteAllLines(_folder.File("ca.crt"), authorities.Select(static a => a.Certificate.ExportCertificatePem()));

        public void Write(string lists) => File.WriteAllText(Revoked, lists);

        /// <summary>Leaves the file as it may be found while somebody writes it, or after a mistake.</summary>
        public void Spoil(string state, string lists)
        {
            File.Delete(Revoked);
            switch (state)
            {
                case "cut":
                    Write(lists[..(lists.Length / 2)]);
                    break;
                case "empty":
                    Write(string.Empty);
                    break;
                case "binary":
                    File.WriteAllBytes(Revoked, [0x30, 0x82, 0xFF, 0x00]);
                    break;
                case "a folder":
                    Directory.CreateDirectory(Revoked);
                    break;
                default:
                    break;
            }
        }

        public Task<TransportNode> StartAsync()
        {
            _credentials = PeerAuthentication.Load(
                _folder.File("node.crt"), _folder.File("node.key"), _folder.File("ca.crt"), Log.CreateLogger<PeerAuthentication>(), Time, Revoked);
            return TransportNode.StartAsync(
                TransportCluster.Identity(1), _cluster.EndPoints[_one], _cluster.Addresses, _credentials, TransportCluster.FastOptions());
        }

        public void Dispose()
        {
            _credentials?.Dispose();
            _folder.Dispose();
        }
    }
}
