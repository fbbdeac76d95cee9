using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Commands about the private network, over the small world of <see cref="CommandGenerator"/>.</summary>
internal static class MeshCommandGenerator
{
    /// <summary>A mesh that comes and goes, what servers tell of it, and ways through it.</summary>
    public static Gen<Command> Mesh() =>
        from kind in Gen.Choose(0, 16)
        from one in Gen.Choose(0, 4)
        from other in Gen.Choose(1, 4)
        from number in Gen.Choose(0, 3)
        select kind switch
        {
            0 => new Command { SetMesh = new SetMesh { IsOn = number == 0, Settings = new MeshSettings().ToRecord(), Secret = Key(number) } },
            1 or 2 => new Command { SetMesh = new SetMesh { IsOn = true, Settings = (new MeshSettings() with { SendPingIntervalMs = (uint)number }).ToRecord(), Secret = Key(other) } },
            3 => new Command { SetMeshCost = number == 0 ? new SetMeshCost { Node = $"n{one}" } : new SetMeshCost { Node = $"n{one}", CostUs = (uint)number } },
            4 => new Command { SetMeshLatency = number == 0 ? new SetMeshLatency { To = $"n{one}" } : new SetMeshLatency { From = one == 0 ? "" : $"n{one}", To = $"n{other}", LatencyUs = (uint)number } },
            5 or 6 => new Command { SetWays = new SetWays { Detours = { new DetourRecord { From = (ulong)one, To = (ulong)other, Via = (ulong)number } } } },
            7 or 8 => new Command { ChangeMesh = Change(one, number, other) },
            9 or 10 => new Command { AnnounceLocalAddress = new AnnounceLocalAddress { Address = one == 0 ? "" : $"10.{78 + number}.0.{one}" } },
            _ => new Command
            {
                ReportMesh = new ReportMesh { Key = Key(one), WaysVersion = (ulong)number, Links = { new MeshLinkRecord { To = (ulong)other, LatencyUs = (uint)number, Endpoint = number == 2 ? "192.0.2.1:7402" : "" } } },
            },
        };

    // Of the settings one that there is, or none.
    private static ChangeMesh Change(int isOn, int value, int key)
    {
        var change = new ChangeMesh { Secret = Key(key), Settings = { new MeshValueRecord { Field = (uint)(value * 4), Value = (uint)value } } };
        if (isOn < 2)
        {
            change.IsOn = isOn == 1;
            change.Settings.Clear();
        }

        return change;
    }

    private static ByteString Key(int number) => ByteString.CopyFrom(Enumerable.Repeat((byte)number, 32).ToArray());
}
