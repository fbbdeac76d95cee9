using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Commands about who belongs to the fleet, over the small world of <see cref="CommandGenerator"/>.</summary>
internal static class MembershipCommandGenerator
{
    private const long Soon = 1_900_000_600_000L;

    private static readonly Gen<string> Server = Gen.Elements("n1", "n2", "n3", "n4", "n5", "n1", "n2", "n3", "", "N 5");
    private static readonly Gen<string> Address = Gen.Elements("10.0.0.1", "10.0.0.4", "10.0.0.5", "10.0.0.6", "x");
    private static readonly Gen<ByteString> Key = Gen.Elements("a", "b", "c", "").Select(ByteString.CopyFromUtf8);
    private static readonly Gen<ByteString> Hash = Gen.Elements(1, 2, 3, 4).Select(value => ByteString.CopyFrom([.. Enumerable.Repeat((byte)value, value == 4 ? 5 : 32)]));

    /// <summary>Offers, and servers that take them.</summary>
    public static Gen<Command> Join() =>
        from kind in Gen.Choose(0, 6)
        from hash in Hash
        from name in Server
        from address in Address
        from key in Key
        from expires in Gen.Frequency((8, Gen.Constant(Soon)), (1, Gen.Elements(0L, long.MaxValue)))
        select kind switch
        {
            0 or 1 => new Command { OfferJoin = new OfferJoin { SecretHash = hash, Name = kind == 0 ? "" : name, ExpiresUnixMs = expires } },
            3 => new Command { OfferEntryJoin = new OfferJoin { SecretHash = hash, ExpiresUnixMs = expires } },
            2 => new Command { ContestOffer = new ContestOffer { SecretHash = hash, Address = address } },
            _ => new Command { JoinFleet = new JoinFleet { SecretHash = hash, Key = key, Address = address, ServicePort = 443, RaftPort = 7400, AboveId = (ulong)kind } },
        };

    /// <summary>Servers that take leave, and what others say of themselves.</summary>
    public static Gen<Command> Leave() =>
        from kind in Gen.Choose(0, 9)
        from name in Server
        from key in Key
        from flag in Gen.Elements(true, false)
        select kind switch
        {
            1 when flag => new Command { UndrainNode = new UndrainNode { Name = name } },
            0 or 1 => new Command { DrainNode = new DrainNode { Name = name, IsOver = flag } },
            2 => new Command { RemoveNode = new RemoveNode { Name = name, IsSeized = flag, DueUnixMs = Soon } },
            7 => new Command { SetEntry = new SetEntry { Name = name, IsEntry = flag } },
            8 => new Command { EditServer = new EditServer { Name = name, Title = flag ? key.ToStringUtf8() : "Франкфурт" } },
            9 => new Command { EditServer = new EditServer { Name = name, Country = flag ? key.ToStringUtf8() : "de" } },
            3 => new Command { ForgetNode = new ForgetNode { Name = name } },
            4 => new Command { DescribeNode = new DescribeNode { Key = key, SealKey = key, Country = "nl", Revocation = flag ? "r" : "" } },
            5 => new Command { RelayReport = new RelayReport { Node = name, Description = new DescribeNode { Key = key } } },
            _ => new Command
            {
                RelayReport = new RelayReport { Node = name, Services = new ReportServices { Observations = { new ServiceObservation { Target = "n1", IsUp = flag, SinceUnixMs = 7 } } } },
            },
        };

    /// <summary>Who votes.</summary>
    public static Gen<Command> Vote() =>
        from kind in Gen.Choose(0, 4)
        from ids in Gen.Elements<ulong[]>([1], [1, 2], [1, 2, 3], [2, 3, 5], [], [0])
        from name in Server
        from flag in Gen.Elements(true, false)
        select kind switch
        {
            1 => new Command { SetMembers = new SetMembers { RaftIds = { ids }, Standby = flag ? 2UL : 0 } },
            0 => new Command { SetVoters = new SetVoters { RaftIds = { ids } } },
            2 => new Command { AdmitNodes = new AdmitNodes { Admissions = { new AdmissionRecord { Node = name, Certificate = "c", Revocation = "r" } } } },
            3 => new Command
            {
                ReportProviderAccess = new() { Checks = { ids.Select(id => new ProviderCheckRecord { Provider = $"{id % 3}", Error = flag ? name : "" }) } },
            },
            _ => new Command { SummonNode = new SummonNode { Name = name, IsOver = flag } },
        };

    /// <summary>Secrets and the key that seals them.</summary>
    public static Gen<Command> Secrets() =>
        from isKey in Gen.Elements(true, false)
        from name in Gen.Elements("cloudflare", "domain-tls", "A b")
        from version in Gen.Choose(0, 4)
        from server in Server
        from content in Key
        select isKey
            ? new Command
            {
                ReplaceStateKey = new ReplaceStateKey { Replaces = (ulong)version, Boxes = { new KeyBoxRecord { Node = server, Box = content } } },
            }
            : new Command { SetSecret = new SetSecret { Name = name, Sealed = content, KeyNumber = (ulong)version } };

    /// <summary>Packages on their way.</summary>
    public static Gen<Command> Upgrade() =>
        from kind in Gen.Choose(0, 5)
        from name in Server
        from text in Gen.Elements("", "no room", "two\nlines")
        select kind switch
        {
            0 => new Command { ReplaceRollout = new BeginRollout { Hash = new string('a', 64), Version = "3", Architecture = "amd64" } },
            1 => new Command { BeginRollout = new BeginRollout { Hash = new string('a', 64), Version = "2", Architecture = "amd64" } },
            2 => new Command { StepRollout = new StepRollout { Next = name } },
            3 => new Command { StepRollout = text.Length > 0 ? new StepRollout { Failure = text } : new StepRollout { Done = true } },
            4 => new Command { ReportInstall = new ReportInstall { Hash = new string('a', 64), Error = text } },
            _ => new Command { EndRollout = new EndRollout() },
        };
}
