using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>A server that a censor keeps from its users.</summary>
internal sealed record Ban
{
    /// <summary>The <see cref="HeldBecause"/> of a ban that rests only on earlier rounds.</summary>
    public const string NotConfirmedNow = "no observer confirms the block at the moment.";

    /// <summary>The address that it has. With another one it is not banned.</summary>
    public required string Address { get; init; }

    /// <summary>Whether the address leaves the domain, or only looks banned.</summary>
    public required BanState State { get; init; }

    /// <summary>What is in the way.</summary>
    public required ReachClass Class { get; init; }

    /// <summary>The leader's diagnosis; none in a ban of an earlier version, and in an operator's.</summary>
    public BlockCause Diagnosed { get; init; }

    /// <summary>Why the server is blocked.</summary>
    public BlockCause Cause => Diagnosed == BlockCause.None ? CauseOf(Class) : Diagnosed;

    /// <summary>The networks that are cut off, in ascending order.</summary>
    public ImmutableArray<string> Networks { get; init; } = [];

    /// <summary>What an observer saw.</summary>
    public string Evidence { get; init; } = "";

    /// <summary>Why the address stays in the domain; empty when it does not.</summary>
    public string HeldBecause { get; init; } = "";

    /// <summary>Since when, in milliseconds since 1970-01-01 UTC.</summary>
    public required long SinceUnixMs { get; init; }

    /// <summary>Whether an operator said so.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>The ban in a few words: "frozen from AS64501 and AS64502".</summary>
    public string Describe() => ToMessage().Text;

    /// <summary>The same as part of a finding.</summary>
    public Message ToMessage() =>
        Networks.IsEmpty ? MessageOf(Class) : Message.Of("ban_from", $"{MessageOf(Class):reach} from {Message.List(Networks):networks}");

    /// <summary>The cause that a result suggests without any comparison.</summary>
    public static BlockCause CauseOf(ReachClass reach) => reach switch
    {
        ReachClass.Frozen => BlockCause.Freeze,
        ReachClass.Policed => BlockCause.ConnectionLimit,
        ReachClass.Name => BlockCause.Name,
        _ => BlockCause.Address,
    };

    /// <summary>What is in the way, as part of a sentence.</summary>
    public static string Word(ReachClass reach) => MessageOf(reach).Text;

    private static Message MessageOf(ReachClass reach) => reach switch
    {
        ReachClass.Frozen => Message.Of("reach_frozen", $"frozen"),
        ReachClass.Policed => Message.Of("reach_policed", $"policed"),
        ReachClass.Name => Message.Of("reach_name", $"blocked by name"),
        ReachClass.Port => Message.Of("reach_port", $"blocked by port"),
        ReachClass.Dark => Message.Of("reach_dark", $"out of reach"),
        ReachClass.Ok => Message.Of("reach_ok", $"reached"),
        _ => Message.Of("reach_unknown", $"not known to be reached"),
    };

    /// <summary>What a snapshot holds of it.</summary>
    public BanRecord ToRecord(string node) => new()
    {
        Node = node,
        Address = Address,
        State = State,
        Reach = Class,
        Cause = Diagnosed,
        Networks = { Networks },
        Evidence = Evidence,
        HeldBecause = HeldBecause,
        SinceUnixMs = SinceUnixMs,
        IsConfirmed = IsConfirmed,
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static Ban From(BanRecord record) => new()
    {
        Address = record.Address,
        State = record.State,
        Class = record.Reach,
        Diagnosed = record.Cause,
        Networks = [.. record.Networks],
        Evidence = record.Evidence,
        HeldBecause = record.HeldBecause,
        SinceUnixMs = record.SinceUnixMs,
        IsConfirmed = record.IsConfirmed,
    };
}
