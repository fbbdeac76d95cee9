using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using Raft.Core.Storage;
using Raft.Core.Storage.Conformance;
using Raft.Storage.Faster;
using Raft.Storage.Faster.Disk;
using Raft.Storage.Faster.Inspection;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Storage;

/// <summary>A hosted node's folder is its own, also when nobody gave it an identity.</summary>
[TestFixture]
[Platform("Linux")]
public sealed class DirectoryOwnerTests
{
    private TempDirectory _directory = null!;

    private string Folder => Path.Combine(_directory.Path, "node");

    private string OwnerFile => Path.Combine(Folder, "owner");

    [SetUp]
    public void CreateDirectory() => _directory = new TempDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task A_folder_without_an_identity_is_the_hosted_nodes_from_its_first_start_on([Values] bool existed)
    {
        if (existed)
        {
            await WriteAsync("");
        }

        await HostAsync("shop", 1);

        Refused("shop", 2, "belongs to \"shop/1\", not to \"shop/2\"");
        Refused("store", 1, $"belongs to \"shop/1\", not to \"store/1\". Use this node's own directory, or an empty one. "
            + $"If this is its own, and only the name has changed, delete {OwnerFile}.");
        await HostAsync("shop", 1);
        Assert.That(OwnerSeen(), Is.EqualTo("shop/1"));
        using MarkerFile marker = MarkerFile.Open(LocalDisk.Take(Folder));
        Assert.That(marker.Current.Identity, Is.Empty, "a program that knows of no owner's file goes by the marker");
    }

    [Test]
    public async Task Who_gives_no_name_opens_what_was_created_without_one()
    {
        await HostAsync("shop", 1);
        await WriteAsync("");
        await HostAsync("shop", 1);
        Assert.That(OwnerSeen(), Is.EqualTo("shop/1"));
    }

    [Test]
    public async Task A_given_identity_opens_what_belongs_to_it_by_whichever_file()
    {
        await HostAsync("shop", 1);
        await HostAsync("shop", 1, "shop/1");
        await HostAsync("shop", 1);
        Refused("shop", 1, "belongs to \"shop/1\", not to \"till\"", "till");
    }

    [Test]
    public async Task An_identity_that_was_given_counts_when_none_is_given_later()
    {
        await HostAsync("shop", 1, "till");
        Refused("shop", 1, "belongs to \"till\", not to \"shop/1\"");
        Refused("shop", 1, "If this is its own, give the identity \"till\".");
        Assert.That(File.Exists(OwnerFile), Is.False);
        Assert.That(OwnerSeen(), Is.EqualTo("till"));
    }

    [Test]
    public async Task An_identity_that_is_the_nodes_name_may_be_left_out_later()
    {
        await HostAsync("shop", 1, "shop/1");
        await HostAsync("shop", 1);
        Refused("shop", 2, "belongs to \"shop/1\", not to \"shop/2\"");
    }

    [Test]
    public async Task A_folder_without_an_identity_is_refused_to_one_that_is_given()
    {
        await WriteAsync("");
        Refused("shop", 1, "belongs to \"\", not to \"till\". Use this node's own directory, or an empty one. "
            + "If this is its own, give no identity", "till");
        Assert.That(File.Exists(OwnerFile), Is.False);
    }

    [TestCase("")]
    [TestCase("\n")]
    [TestCase("shop/1")]
    [TestCase("00000000 shop/1\n")]
    public async Task A_damaged_owners_file_is_named_with_the_remedy(string content)
    {
        await HostAsync("shop", 1);
        File.WriteAllText(OwnerFile, content);

        string refusal = Assert.Throws<StorageCorruptedException>(() => Host("shop", 1).Dispose())!.Message;

        Assert.That(refusal, Does.StartWith($"{OwnerFile} is damaged").And.Contain("delete that file").And.Not.Contain("\n"));
        using (FasterStorageInspection inspection = FasterStorageInspection.Open(Folder))
        {
            Assert.That(inspection.Findings.Single().Message, Is.EqualTo(refusal));
            Assert.That(inspection.IsSound, Is.False);
        }

        File.Delete(OwnerFile);
        await HostAsync("shop", 1);
        Assert.That(OwnerSeen(), Is.EqualTo("shop/1"));
    }

    [Test]
    public async Task A_damaged_folder_is_left_as_it_is()
    {
        await WriteAsync("");
        string log = Path.Combine(Folder, "log.0");
        byte[] content = File.ReadAllBytes(log);
        content[100] ^= 1;
        File.WriteAllBytes(log, content);

        Assert.That(() => Host("shop", 1).Dispose(), Throws.TypeOf<StorageCorruptedException>());

        Assert.That(File.Exists(OwnerFile), Is.False);
    }

    [Test]
    public async Task A_folder_whose_owner_could_not_be_written_is_taken_by_the_next_start()
    {
        var options = new FasterStorageOptions
        {
            Directory = "/simulated", HostedNode = "shop/1", PageBytes = 4 << 10, MemoryBytes = 8 << 10, SegmentBytes = 8 << 10,
        };
        var full = new IOException("No space left on device.");
        var disk = new SimulatedDisk { Fault = (_, file) => file.EndsWith("owner", StringComparison.Ordinal) ? full : null };
        Assert.That(() => FasterRaftStorage.OpenOn(disk, options, NullLogger.Instance), Throws.TypeOf<IOException>());

        SimulatedDisk after = disk.AfterPowerCut(new Random(1));
        await FasterRaftStorage.OpenOn(after, options, NullLogger.Instance).DisposeAsync();

        SimulatedDisk kept = after.AfterPowerCut(new Random(1));
        Assert.That(
            () => FasterRaftStorage.OpenOn(kept, options with { HostedNode = "shop/2" }, NullLogger.Instance),
            Throws.TypeOf<StorageOpenException>().With.Message.Contains("belongs to \"shop/1\""));
    }

    private async Task WriteAsync(string identity)
    {
        await using var session = new StorageSession(FasterRaftStorage.Open(new FasterStorageOptions { Directory = Folder, Identity = identity }));
        session.Append(SampleData.Entry(1, session.Storage.Recovered.LastIndex + 1));
    }

    private string OwnerSeen()
    {
        using FasterStorageInspection inspection = FasterStorageInspection.Open(Folder);
        Assert.That(inspection.IsSound, Is.True);
        return inspection.Contents!.Identity;
    }

    private void Refused(string cluster, ulong node, string why, string identity = "") => Assert.That(
        () => Host(cluster, node, identity).Dispose(), Throws.TypeOf<StorageOpenException>().With.Message.Contains(why).And.Message.Not.Contains("\n"));

    private async Task HostAsync(string cluster, ulong node, string identity = "") => await Host(cluster, node, identity).DisposeAsync();

    /// <summary>The services of an application with a node, whose storage is open.</summary>
    private ServiceProvider Host(string cluster, ulong node, string identity = "")
    {
        var services = new ServiceCollection();
        services.AddRaft(options =>
        {
            (options.ClusterId, options.NodeId, options.Transport.AllowPlaintextOnLoopback) = (cluster, node, true);
            options.Peers.Add($"{node}", "http://127.0.0.1:7000");
        }).UseFasterStorage(Folder, identity);
        ServiceProvider provider = services.BuildServiceProvider();
        provider.GetRequiredService<IRaftStorage>();
        return provider;
    }
}
