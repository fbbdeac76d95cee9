using System.Net;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Jepsen.Commands;
using Raft.Jepsen.Running.Processes;
using Raft.Jepsen.Serving;

namespace NexaLoak.Tests.Jepsen;

/// <summary>A node of a run by itself; with others it is what <see cref="RunTests"/> are about.</summary>
[Parallelizable(ParallelScope.All)]
[Slow]
internal sealed class NodeProcessTests
{
    /// <summary>A pause may end after its node was replaced.</summary>
    [Test]
    public async Task A_node_that_is_gone_can_be_suspended_and_resumed_by_those_who_do_not_know_it_yet()
    {
        using var folder = new TempDirectory();
        NodeProcess node = Create(folder);
        await node.DisposeAsync();
        Assert.That(await node.SuspendAsync(), Is.False);
        await node.ResumeAsync();
        Assert.That((node.IsAlive, node.HasDied, node.Pid), Is.EqualTo((false, false, 0)));
    }

    /// <summary>
    /// Linux sends SIGHUP to all that a shell started when it ends while one of them is suspended, and a terminal SIGINT to all at a
    /// Ctrl-C. Both go to process groups of the terminal's session.
    /// </summary>
    [Test]
    [Long]
    public async Task A_node_is_outside_the_session_of_the_run_and_stops_in_order()
    {
        using var folder = new TempDirectory();
        await using NodeProcess node = Create(folder);
        await node.StartAsync();
        await Eventually.Holds(() => node.LastLines.Any(line => line.Contains("Leader in term", StringComparison.Ordinal)), "the node leads");

        string session = File.ReadLines($"/proc/{node.Pid}/status").Single(line => line.StartsWith("NSsid:", StringComparison.Ordinal));
        Assert.That(session, Does.EndWith($"\t{node.Pid}"));

        await node.StopAsync();

        Assert.That(node.ExitCode, Is.Zero, "it was there to be stopped in order");
    }

    private static NodeProcess Create(TempDirectory folder)
    {
        IPEndPoint peers = LoopbackPort.Reserve();
        byte id = peers.Address.GetAddressBytes()[3];
        var options = new ServeOptions
        {
            Id = new NodeId(id),
            Members = [new NodeId(id)],
            Peers = new AddressPattern($"http://{peers}".Replace($".{id}:", ".{to}:", StringComparison.Ordinal)),
            Api = LoopbackPort.Reserve(),
            Data = Path.Combine(folder.Path, "data"),
        };
        var launch = new NodeLaunch(id, options.Data, [.. NodeProgram.Command, .. ServeCommand.Arguments(options)]);
        return new NodeProcess(new ChildLauncher(() => { }), launch, Path.Combine(folder.Path, "log"));
    }

    /// <summary>Nodes that run something else than was built would prove nothing, and those that compile themselves start late.</summary>
    [Test]
    [Long]
    public void Nodes_run_what_was_built_with_its_machine_code()
    {
        string program = typeof(NodeProgram).Assembly.Location, folder = Path.GetDirectoryName(program)!;
        string ahead = Path.Combine(folder, NodeProgram.AheadFolder);
        bool isPrecompiled = File.Exists(Path.Combine(ahead, Path.GetFileName(program)));
        Prerequisites.Require(isPrecompiled, "precompiled-nodes", "Build with -p:PrecompileNodes=true.");
        Assert.That(NodeProgram.Command[^1], Is.EqualTo(Path.Combine(ahead, Path.GetFileName(program))));
        Assert.That(File.Exists(NodeProgram.Command[0]), Is.True, NodeProgram.Command[0]);
        string[] names = [.. Directory.EnumerateFiles(ahead).Select(file => Path.GetFileName(file))];
        Assert.That(names, Is.SupersetOf((string[])["FASTER.core.dll", "Raft.Core.dll", "Raft.Storage.Faster.dll", "Raft.Transport.Grpc.dll"]));
        foreach (string name in names)
        {
            (Guid compiled, bool isCompiled) = Read(Path.Combine(ahead, name));
            Assert.That((compiled, isCompiled), Is.EqualTo((Read(Path.Combine(folder, name)).Version, true)), name);
        }
    }

    private static (Guid Version, bool IsCompiled) Read(string assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly));
        MetadataReader metadata = file.GetMetadataReader();
        return (metadata.GetGuid(metadata.GetModuleDefinition().Mvid), file.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size > 0);
    }
}
