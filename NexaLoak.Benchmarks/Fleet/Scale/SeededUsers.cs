using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Storage.Faster;

namespace NexaLoak.Benchmarks.Fleet.Scale;

/// <summary>Gives new voters the state of a fleet that has served its users for 45 days.</summary>
internal static class SeededUsers
{
    /// <summary>The log index of that state.</summary>
    public const ulong Index = 1;

    private const long Day = TimeSpan.MillisecondsPerDay;

    private static readonly Plan Quarter = new("quarter")
    {
        TermMs = 90 * Day,
        QuotaBytes = 500_000_000_000,
        ResetDays = 30,
        Devices = 3,
    };

    private static readonly FleetData Shop = FleetData.Empty with
    {
        AgreedKinds = CommandKinds.Known,
        Plans = FleetData.Empty.Plans.Add(Quarter.Name, Quarter),
    };

    public static string NameOf(int number) => $"customer_{number}";

    public static string TokenOf(int number) => new Guid(number, 1, 0x4000, new byte[8]).ToString();

    /// <summary>Writes the state into the storage of the voters with these configuration files.</summary>
    public static async Task WriteAsync(IEnumerable<string> files, int count)
    {
        var view = new FleetView(Index, Create(count, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));
        foreach (NodeConfiguration node in files.Select(file => NodeConfigurationReader.Read(file)))
        {
            var members = new ClusterConfiguration(
                node.Members.Select(member => member.Id),
                addresses: node.Members.Select(member => KeyValuePair.Create(member.Id, member.RaftAddress))
            );
            await using var storage = FasterRaftStorage.Open(NodeServices.Storage(node));
            await StateSeed.WriteAsync(storage, new LogId(1, Index), members, content => SnapshotParts.Write(view, content));
        }
    }

    /// <summary>The state itself.</summary>
    public static FleetData Create(int count, long now)
    {
        var random = new Random(1);
        FleetUsers users = FleetUsers.None.Set(
            Enumerable
                .Range(1, count)
                .Select(number => new FleetUser
                {
                    Name = NameOf(number),
                    Number = (ulong)number,
                    Id = Guid.NewGuid().ToString(),
                    Token = TokenOf(number),
                    Note = $"order {random.Next()}",
                    AddedUnixMs = now - (45 * Day),
                    CountedFromUnixMs = now - (45 * Day),
                    ExpiresUnixMs = now + random.NextInt64(Day, 90 * Day),
                    QuotaBytes = 500_000_000_000,
                    ResetDays = 30,
                    Devices = 3,
                    Plan = Quarter.Name,
                    TermMs = Quarter.TermMs,
                    History = HistoryUntil(now, random),
                })
        );
        IEnumerable<KeyValuePair<ulong, UserTraffic>> traffic = users.ByNumber.Keys.Select(number =>
            KeyValuePair.Create(
                number,
                new UserTraffic
                {
                    SeenUnixMs = now - (random.Next(10, 3_000) * 25_000L),
                    Latest = UsageSince(now - (15 * Day)),
                    Other = UsageSince(now - (45 * Day)),
                    Days = new History(now / Day, [.. Enumerable.Range(0, UserTraffic.MostDays).Select(_ => (ulong)random.Next())]),
                }
            )
        );
        return Shop with
        {
            Users = users with { NumbersGiven = (ulong)count },
            Traffic = FleetTraffic.None with { Users = FleetTraffic.None.Users.AddRange(traffic) },
        };

        Usage UsageSince(long start) =>
            Enumerable
                .Range(1, 3)
                .Aggregate(new Usage(start, 0, 0), (usage, server) =>
                    usage.Add((ulong)server, (ulong)random.Next(), 4UL * (ulong)random.Next())
                );
    }

    // A full history: early and late renewals, and some top-ups, by a seller and a bot.
    private static PurchaseHistory HistoryUntil(long now, Random random)
    {
        long time = now - (PurchaseHistory.MaxEntries * 100 * Day);
        FleetUser user = Quarter.ApplyTo(FleetUser.From(new UserRecord { CountedFromUnixMs = time }), time);
        PurchaseHistory history = default;
        for (int count = 0; count < PurchaseHistory.MaxEntries; count++)
        {
            ChangeUsers change =
                random.Next(4) == 0
                    ? new() { Purchase = Purchase.TopUp, AddBytes = 20UL << 30 }
                    : new() { Purchase = Purchase.Renewal, Repeats = true };
            time = user.ExpiresUnixMs + random.NextInt64(-5 * Day, change.Repeats ? 2 * Day : 0);
            user = user with { CountedFromUnixMs = Quota.PeriodAt(user, time), UsedBytes = (ulong)random.NextInt64(400_000_000_000) };
            FleetUser paid = Purchases.Apply(Shop, user, change, time);
            var origin = new CommandOrigin(1, 1, time) { Author = random.Next(4) == 0 ? "dashboard" : "123456789 (telegram)" };
            (history, user) = (history.Add(PurchaseEntry.Of(Purchases.KindOf(change), user, paid, Shop.Traffic, origin)), paid);
        }

        return history;
    }
}
