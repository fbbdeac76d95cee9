using System.Runtime.Versioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>What a server leaves behind that does not belong to the fleet any more.</summary>
[Platform(Include = "Linux", Reason = "Each server needs an address of 127.0.0.0/8 to itself.")]
[Parallelizable]
[UnsupportedOSPlatform("windows")]
[Long]
public sealed class RemovedServerTests
{
    [Test]
    public async Task Its_network_is_as_it_was_before_the_fleet()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        (await fleet.JoinAsync(await fleet.CommandAsync(1, "join-token"), 2)).Require();
        await fleet.GiveRuntimeFolderAsync(2);

        // In the place of the programs that would change the network of this machine.
        string bin = Directory.CreateDirectory(Path.Combine(fleet.Root, "bin")).FullName, calls = Path.Combine(fleet.Root, "calls");
        Stub("nft", $"[ \"$1\" = list ] && exit 1; cat >>{calls}");
        Stub("ip", "true");
        Stub("sysctl", "true");
        using ProgramRun server = ProgramRun.StartCommand(["env", $"PATH={bin}:{Environment.GetEnvironmentVariable("PATH")}", .. ProgramRun.Nexaloak, "serve", "--config", fleet.FolderOf(2)]);
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(2) is { Role: "exit", Ready: true }, "n2 hears the fleet");

        // As if it had led users on, and been a part of the mesh.
        string network = Directory.CreateDirectory(Path.Combine(fleet.FolderOf(2), "data", "network")).FullName;
        string forwards = Path.Combine(network, "forwards"), mesh = Path.Combine(network, "mesh");
        await File.WriteAllTextAsync(forwards, "20001 203.0.113.7 443\n");
        await File.WriteAllTextAsync(mesh, "self 2 AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\n");
        await fleet.CommandAsync(1, "remove", "n2", "--seized");
        ProgramResult ended = await server.WaitAsync();

        ended.Require();
        Assert.That(await File.ReadAllTextAsync(forwards), Is.Empty);
        Prerequisites.Root();
        Assert.That(await File.ReadAllTextAsync(mesh), Is.Empty);
        Assert.That(await File.ReadAllTextAsync(calls), Does.Contain("delete table ip nexaloak-forwards").And.Contain("delete table inet nexaloak-mesh"));

        void Stub(string name, string script)
        {
            string file = Path.Combine(bin, name);
            File.WriteAllText(file, $"#!/bin/sh\n{script}\n");
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }
}
