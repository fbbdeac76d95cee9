using System.Buffers.Binary;
using System.Security.Cryptography;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Everything that determines a run.</summary>
internal sealed record FleetScenario(int Seed, int Days, int Servers)
{
    public const int UsualVoters = 3;

    private const double DaysBetweenEpisodes = 3;
    private const int MaxFaultsPerEpisode = 5;
    private const int MaxServersByHand = 5;

    // These make the fleet act. Every episode has one, so that the other faults meet work in progress.
    private static readonly FaultKind[] Common = [FaultKind.Crash, FaultKind.Ban];

    // Every fleet is upgraded, and a package has many ways to fail.
    private static readonly FaultKind[] Packages = [FaultKind.GoodPackage, FaultKind.BadPackage, FaultKind.BadPackage];

    // Most fleets are small, and a large one costs as much as ten of them.
    private static readonly int[] Sizes = [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 4, 5];
    private static readonly int[] LargeSizes = [6, 6, 8, 8, 12, 25];
    private static readonly FaultKind[] DuringFounding = [FaultKind.Election, FaultKind.Crash, FaultKind.Partition, FaultKind.DnsOutage];

    public int Founders => Math.Min(Servers, UsualVoters);

    /// <summary>Without a cloud provider, the operator buys each server.</summary>
    public bool HasCloud { get; init; } = true;

    /// <summary>Whether the founders may relay to banned servers.</summary>
    public bool HasRelays { get; init; }

    /// <summary>One in this many of the operator's own servers has an IPv6 address; 0 for none.</summary>
    public int Ipv6Interval { get; init; }

    /// <summary>Whether the public addresses of the operator's own servers are on none of their interfaces.</summary>
    public bool HasNat { get; init; }

    /// <summary>How many spare addresses the operator buys for each own server.</summary>
    public int SpareAddresses { get; init; }

    /// <summary>Whether the servers have TCP statistics, by which every third one is far from the users.</summary>
    public bool HasFarServers { get; init; }

    public int CertificateDays { get; init; } = 90;

    public bool Autoscales { get; init; }

    /// <summary>How many spare voters the operator keeps admitted. With four, the fleet grows to five voters.</summary>
    public int Spares { get; init; } = 2;

    /// <summary>Ends the run early, without the final faults.</summary>
    public TimeSpan? EndsAt { get; init; }

    public IReadOnlyList<Fault> Faults { get; init; } = [];

    /// <summary>Draws episodes of overlapping faults, days apart. Each seed uses a random half of the kinds.</summary>
    public static FleetScenario Draw(int seed, int days, int? servers = null)
    {
        // Neighbouring seeds of Random give similar first values.
        var random = new Random(BinaryPrimitives.ReadInt32LittleEndian(SHA256.HashData(BitConverter.GetBytes(seed))));
        int size = random.GetItems(random.Next(8) == 0 ? LargeSizes : Sizes, 1)[0];
        bool hasCloud = random.Next(2) == 0 || (servers ?? size) > MaxServersByHand;
        var scenario = new FleetScenario(seed, days, servers ?? size)
        {
            HasCloud = hasCloud,
            HasRelays = random.Next(3) == 0,
            Ipv6Interval = random.Next(4),
            CertificateDays = random.Next(2) == 0 ? 15 : 90,
            Autoscales = random.Next(3) == 0 && hasCloud,
            Spares = random.Next(4) == 0 ? 4 : 2,
            HasNat = random.Next(5) == 0,
            SpareAddresses = Math.Max(0, random.Next(5) - 2),
            HasFarServers = seed % 2 == 1,
        };
        FaultKind[] kinds = [.. Enum.GetValues<FaultKind>().Where(_ => random.Next(2) == 0), .. Common, .. Packages];

        // Only a fleet of two has a standby for long.
        kinds = scenario.Servers == 2 ? [.. kinds, .. Enumerable.Repeat(FaultKind.Takeover, kinds.Length / 4)] : kinds;
        List<Fault> faults = random.Next(3) == 0 ? [DrawForFounding(random)] : [];
        for (var at = TimeSpan.FromHours(6); at.TotalDays < days; at += TimeSpan.FromDays(2 * DaysBetweenEpisodes * random.NextDouble()))
        {
            Fault? last = null;
            int count = 1 + random.Next(MaxFaultsPerEpisode);
            int common = random.Next(count);
            for (int index = 0; index < count; index++)
            {
                at += Between(random, TimeSpan.FromSeconds(1), TimeSpan.FromHours(2));
                var fault = new Fault(
                    TimeSpan.FromSeconds((long)at.TotalSeconds),
                    index == common ? Common[random.Next(Common.Length)] : kinds[random.Next(kinds.Length)],
                    (FaultTarget)random.Next(Enum.GetValues<FaultTarget>().Length),
                    random.Next(),
                    Between(random, TimeSpan.FromSeconds(10), TimeSpan.FromHours(12)),
                    IsPermanent: random.Next(2) == 0
                );

                // Faults come in waves: a censor bans several servers, and a provider loses several.
                last = last is not null && random.Next(4) == 0 ? last with { At = fault.At, Pick = fault.Pick } : fault;
                faults.Add(last);

                // Users are edited all the time, also during faults.
                if (random.Next(3) == 0)
                {
                    at += Between(random, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));
                    faults.Add(fault with { At = at, Kind = FaultKind.EditUsers });
                }

                // Commands come in series, so some meet the rollout of the previous one.
                while (random.Next(3) == 0)
                {
                    at += Between(random, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10));
                    faults.Add(fault with { At = at, Kind = FaultKind.Operation, Pick = random.Next() });
                }
            }
        }

        return scenario with
        {
            Faults = faults,
        };
    }

    private static Fault DrawForFounding(Random random) =>
        new(
            Between(random, TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(3)),
            DuringFounding[random.Next(DuringFounding.Length)],
            FaultTarget.Any,
            random.Next(),
            Between(random, TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(30)),
            IsPermanent: false
        );

    /// <summary>Log-uniform, so that seconds are as likely as hours.</summary>
    private static TimeSpan Between(Random random, TimeSpan least, TimeSpan most) =>
        TimeSpan.FromSeconds((long)(least.TotalSeconds * Math.Pow(most / least, random.NextDouble())));
}
