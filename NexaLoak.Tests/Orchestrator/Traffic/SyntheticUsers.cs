using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>
/// Seeded users whose sessions follow a daily and weekly cycle, with noise by day and by hour. The first one never pauses, and causes most
/// of the bytes. A server reports them to the real state machine every five minutes.
/// </summary>
internal sealed class SyntheticUsers
{
    public const long Minute = TimeSpan.MillisecondsPerMinute;
    public const long Hour = TimeSpan.MillisecondsPerHour;
    public const long Day = TimeSpan.MillisecondsPerDay;

    /// <summary>A Monday, at midnight.</summary>
    public const long Start = 21_991 * Day;

    private const long Step = 5 * Minute;

    // The share of the users that is online at each hour, in percent.
    private static readonly int[] Home = [18, 9, 4, 2, 2, 3, 7, 14, 20, 22, 22, 24, 26, 26, 24, 24, 26, 29, 33, 37, 40, 40, 36, 27];

    private readonly Random _random;
    private readonly Habit _habit;
    private readonly bool[] _isOnline;
    private double _dayNoise = 1;
    private double _hourNoise = 1;
    private ulong _reports;

    public SyntheticUsers(int count, Habit habit, int seed)
    {
        (_random, _habit, _isOnline) = (new Random(seed), habit, new bool[count]);
        Send(FleetBuilder.Agree());
        Send(FleetBuilder.Register(1));
        IEnumerable<FleetUser> users = Enumerable
            .Range(1, count)
            .Select(number => new FleetUser
            {
                Name = $"u{number}",
                Number = (ulong)number,
                Id = $"id{number}",
            });
        Fleet = Fleet with { Users = Fleet.Users.Set(users) };
    }

    internal enum Habit
    {
        /// <summary>An evening peak, and few users at night.</summary>
        Home,

        /// <summary>The same, with nobody from 01:00 to 07:00.</summary>
        DeadNights,

        /// <summary>Most users from 09:00 to 17:30 on five days, and nobody at other times.</summary>
        Office,

        /// <summary>Phones that stay connected.</summary>
        AlwaysOn,
    }

    public FleetData Fleet { get; set; } = FleetData.Empty;

    public long Now { get; private set; } = Start;

    /// <summary>Which users can connect, by number.</summary>
    public Func<int, bool> Connects { get; set; } = _ => true;

    public bool IsCollapsed => TrafficCollapse.Find(Fleet, Now) is not null;

    /// <summary>Lets time pass.</summary>
    /// <returns>Whether a collapse was found, after each five minutes.</returns>
    public List<bool> RunUntil(long sinceStartMs)
    {
        List<bool> found = [];
        while (Now < Start + sinceStartMs)
        {
            Now += Step;
            Report();
            found.Add(IsCollapsed);
        }

        return found;
    }

    public List<bool> Run(long durationMs) => RunUntil(Now - Start + durationMs);

    private double Share()
    {
        (double hour, bool isWeekend) = ((double)(Now % Day) / Hour, (Now - Start) / Day % 7 >= 5);
        return _habit switch
        {
            Habit.Office => !isWeekend && hour is >= 9 and < 17.5 ? 0.7 : 0,
            Habit.DeadNights when hour is >= 1 and < 7 => 0,
            Habit.AlwaysOn => 0.8,
            _ => Home[(int)(isWeekend ? (hour + 23) % 24 : hour)] / 100.0,
        };
    }

    private void Report()
    {
        _dayNoise = Now % Day == 0 ? 0.65 + (0.7 * _random.NextDouble()) : _dayNoise;
        _hourNoise = Now % Hour == 0 ? 0.8 + (0.4 * _random.NextDouble()) : _hourNoise;
        double share = Share() * _dayNoise * _hourNoise;
        List<int> online = [];
        for (int user = 1; user <= _isOnline.Length; user++)
        {
            // Each user decides again about every 20 minutes.
            ref bool isOnline = ref _isOnline[user - 1];
            isOnline = share > 0 && (_random.Next(4) == 0 ? _random.NextDouble() < share : isOnline);
            if ((isOnline || (user == 1 && _habit == Habit.Home)) && Connects(user))
            {
                online.Add(user);
            }
        }

        foreach (int[] users in online.Chunk(TrafficCommands.MostUsers))
        {
            ulong[] bytes = [.. users.Select(user => user == 1 ? 10_000_000_000UL : 100_000)];
            var part = new TrafficPart
            {
                Hour = (uint)(Now / Hour),
                Down = bytes.Aggregate((sum, one) => sum + one),
                Users = { users.Select((user, index) => (ulong)(user - (index == 0 ? 0 : users[index - 1]))) },
                UsersUp = { new ulong[users.Length] },
                UsersDown = { bytes },
            };
            Send(
                new Command
                {
                    ReportTraffic = new ReportTraffic
                    {
                        Epoch = 1,
                        Number = ++_reports,
                        Parts = { part },
                    },
                }
            );
        }
    }

    private void Send(Command command)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = (1, 1, Now);
        Transition done = FleetCommands.Apply(Fleet, command, committedTerm: 1);
        Fleet = done.Reply.Accepted ? done.Fleet : throw new AssertionException(done.Reply.Reason);
    }
}
