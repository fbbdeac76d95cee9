using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Commands about machines in the mesh that are no servers, over the small world of <see cref="CommandGenerator"/>.</summary>
internal static class GuestCommandGenerator
{
    private const int KeyBytes = 32;

    /// <summary>Guests that come, move and go, some with ids, names and keys of others, and ways that an operator gives by hand.</summary>
    public static Gen<Command> Guests() =>
        from kind in Gen.Choose(0, 6)
        from id in Gen.Elements(0UL, 1UL, 4UL, 5UL, 100UL, 70_000UL)
        from gate in Gen.Choose(1, 4)
        from key in Gen.Choose(0, 3)
        select kind switch
        {
            0 => new Command { RemoveGuest = new RemoveGuest { Id = id } },
            1 => new Command { MoveGuest = new MoveGuest { Id = id, Gate = $"n{gate}" } },
            2 => new Command { SetNextHops = new SetNextHops { Detours = { new DetourRecord { From = 1, To = 2, Via = (ulong)key }, new DetourRecord { From = 3, To = 2, Via = (ulong)gate } } } },
            _ => new Command
            {
                AddGuest = new AddGuest { Id = id, Name = key == 0 ? "" : $"n{key + 3}", Key = Key(key), SharedKey = Key(gate), Gate = $"n{gate}" },
            },
        };

    private static ByteString Key(int value) => ByteString.CopyFrom(Enumerable.Repeat((byte)value, value == 0 ? 1 : KeyBytes).ToArray());
}
