using FsCheck;
using FsCheck.Fluent;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Commands about countries, about who is sent where, and about what everybody is told, over the small world of <see cref="CommandGenerator"/>.</summary>
internal static class PoolCommandGenerator
{
    /// <summary>Countries that come and go, users who ask for a server, announcements, and services that are stopped.</summary>
    public static Gen<Command> Pools() =>
        from kind in Gen.Choose(0, 13)
        from country in Gen.Elements("", "de", "nl", "D")
        from number in Gen.Choose(0, 5)
        select kind switch
        {
            0 => new Command { RemovePool = new RemovePool { Country = country } },
            1 or 2 => new Command
            {
                SavePool = new SavePool { Country = country, Name = country.Length == 0 && number < 4 ? "" : $"{country}.vpn.example.com", Least = (uint)number / 3, ForUsers = number == 2, Strategy = (Strategy)(number + 1) },
            },
            3 => new Command { Author = country, Announce = new Announce { Text = new string('x', number * 100), UntilUnixMs = number == 0 ? 5 : 1_900_000_000_005L } },
            5 => new Command { SteerService = new SteerService { Name = $"n{number}", IsStopped = country.Length == 0 } },
            6 => new Command { NoteSpeed = new NoteSpeed { Node = $"n{number}", DownKilobits = (ulong)number } },
            7 => new Command { ProxyName = new ProxyName { Name = number == 0 ? "CDN" : "cdn.example.com" } },
            4 => new Command { NoteAnnounced = new NoteAnnounced { Number = (ulong)number } },
            10 => new Command { PatchPool = new PatchPool { Country = country, DefaultName = "x.example.com", Most = (uint)number } },
            11 when number % 2 == 1 => new Command { SetBrandingWithApp = new SetBranding { App = country } },
            11 => new Command { SetBranding = new SetBranding { Title = new string('x', number * 15), SupportUrl = $"https://{country}" } },
            12 => new Command { WithdrawAnnouncement = new WithdrawAnnouncement { Number = (ulong)number } },
            13 => new Command { SetAdminName = new SetAdminName { Name = $"office.{country}.example.com" } },
            _ => new Command { AssignServer = new AssignServer { Country = number < 3 ? "" : country, User = (ulong)number, Draw = (ulong)number } },
        };
}
