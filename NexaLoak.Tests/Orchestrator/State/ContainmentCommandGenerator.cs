using FsCheck;
using FsCheck.Fluent;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

internal static class ContainmentCommandGenerator
{
    public static Gen<Command> Containment() =>
        from number in Gen.Choose(0, 3)
        from address in Gen.Elements("10.0.0.1", "10.0.0.2", "x")
        from kind in Gen.Elements(Enum.GetValues<RulingKind>())
        let ruling = new RulingRecord { User = (ulong)number, Kind = kind }
        let given = new GivenAddressRecord
        {
            Address = address,
            EndedUnixMs = number,
            Grants =
            {
                new GrantRecord { First = (ulong)number, End = 3 },
            },
        }
        let plan = new ReviseContainment
        {
            Version = (ulong)number,
            Addresses = { given },
            Rulings = { ruling },
        }
        from command in Gen.Elements(
            new Command
            {
                SetContainment = new() { IsOn = number > 0, UsersPerServer = (uint)number },
            },
            new Command
            {
                SetContainment = new()
                {
                    IsOn = true,
                    AddressesPerDay = (uint)number,
                    First = plan,
                },
            },
            new Command { ReviseContainment = plan },
            new Command { RuleOnUser = ruling }
        )
        select command;
}
