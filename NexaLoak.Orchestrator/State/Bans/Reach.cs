using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>How one observer reaches one server, round by round. A single bad round is no news, and a single good one does not make up for many.</summary>
internal sealed record Reach
{
    /// <summary>How many equal rounds in one network decide whether a provisioned server is kept.</summary>
    public const uint RoundsForNewServer = 2;

    // All nodes apply these alike, so a change of one is a change of the protocol.
    private const uint RoundsUntilOpen = 2;
    private const uint RoundsUntilCut = 3;
    private const uint RoundsUntilCutAlone = 5;
    private const uint RoundsUntilBack = 5;

    /// <summary>The address that the observer tried.</summary>
    public required string Address { get; init; }

    /// <summary>What is in the way, by the last round that told.</summary>
    public ReachClass Class { get; init; }

    /// <summary>Rounds without a good one in between.</summary>
    public uint BadRounds { get; init; }

    /// <summary>Rounds without a bad one in between.</summary>
    public uint GoodRounds { get; init; }

    /// <summary>Whether the observer's word is enough to take the server out of the domain.</summary>
    public bool IsCut { get; init; }

    /// <summary>Whether an operator has said that the observer is wrong. That holds until it reaches the server.</summary>
    public bool IsDismissed { get; init; }

    /// <summary>When the bad rounds began, or ended, in milliseconds since 1970-01-01 UTC.</summary>
    public long SinceUnixMs { get; init; }

    /// <summary>What the observer saw, for people.</summary>
    public string Evidence { get; init; } = "";

    /// <summary>Whether the observer has found the server out of reach often enough to say so.</summary>
    public bool IsOpen => BadRounds >= RoundsUntilOpen;

    /// <summary>Whether the last round failed, or too few good ones have followed a block.</summary>
    public bool IsFailing => BadRounds > 0 || IsCut;

    /// <summary>Whether there was a round that told anything.</summary>
    public bool IsKnown => BadRounds + GoodRounds > 0 || IsCut;

    /// <summary>Whether this server has answered for some rounds while another still fails, so that they share no block.</summary>
    public bool HasLeftBehind(Reach other) => GoodRounds >= RoundsUntilCut && other.BadRounds >= RoundsUntilCut;

    /// <summary>Takes in the next round.</summary>
    /// <param name="sight">What the observer found.</param>
    /// <param name="timeUnixMs">When.</param>
    /// <param name="isAlone">Whether it is the only observer, so that nobody can contradict it.</param>
    public Reach After(ReachSight sight, long timeUnixMs, bool isAlone)
    {
        if (sight.Address != Address)
        {
            return new Reach { Address = sight.Address }.After(sight, timeUnixMs, isAlone);
        }

        if (sight.Reach == ReachClass.Ok)
        {
            uint good = Math.Min(GoodRounds + 1, RoundsUntilBack);
            bool isStillCut = IsCut && good < RoundsUntilBack;
            return this with
            {
                Class = isStillCut ? Class : ReachClass.Ok,
                BadRounds = 0,
                GoodRounds = good,
                IsCut = isStillCut,
                IsDismissed = false,
                SinceUnixMs = GoodRounds > 0 ? SinceUnixMs : timeUnixMs,
                Evidence = isStillCut ? Evidence : "",
            };
        }

        if (sight.Reach == ReachClass.Unknown || IsDismissed)
        {
            return this;
        }

        uint bad = Math.Min(BadRounds + 1, RoundsUntilCutAlone);
        return this with
        {
            Class = sight.Reach,
            BadRounds = bad,
            GoodRounds = 0,
            IsCut = IsCut || bad >= (isAlone ? RoundsUntilCutAlone : RoundsUntilCut),
            SinceUnixMs = BadRounds > 0 ? SinceUnixMs : timeUnixMs,
            Evidence = FleetRules.ToText(sight.Evidence, FleetLimits.EvidenceLength),
        };
    }

    /// <summary>An operator says that the observer is right, if it finds anything wrong.</summary>
    public Reach Confirm() => this with { IsCut = IsCut || BadRounds > 0, IsDismissed = false };

    /// <summary>An operator says that it is not.</summary>
    public Reach Dismiss() => this with { IsCut = false, IsDismissed = BadRounds > 0 || IsCut, BadRounds = 0, GoodRounds = 0, Class = ReachClass.Unknown, Evidence = "" };

    /// <summary>What a snapshot holds of it.</summary>
    public ReachRecord ToRecord(string node) => new()
    {
        Node = node,
        Address = Address,
        Reach = Class,
        BadRounds = BadRounds,
        GoodRounds = GoodRounds,
        IsCut = IsCut,
        IsDismissed = IsDismissed,
        SinceUnixMs = SinceUnixMs,
        Evidence = Evidence,
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static Reach From(ReachRecord record) => new()
    {
        Address = record.Address,
        Class = record.Reach,
        BadRounds = record.BadRounds,
        GoodRounds = record.GoodRounds,
        IsCut = record.IsCut,
        IsDismissed = record.IsDismissed,
        SinceUnixMs = record.SinceUnixMs,
        Evidence = record.Evidence,
    };
}
