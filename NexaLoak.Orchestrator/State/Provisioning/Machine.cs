using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Locations;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>A server that the fleet rents, from the order to the provider's word that it is gone.</summary>
internal sealed record Machine
{
    /// <summary>How the <see cref="Cause"/> of an operator's order ends. Stored orders have this text, so it must not change.</summary>
    public const string RequestedCause = "by an operator's wish";

    /// <summary>Id of the order. The provider keeps it at the server, so that no leader orders twice.</summary>
    public required string Id { get; init; }

    /// <summary>Its name in the fleet.</summary>
    public required string Name { get; init; }

    /// <summary>The operator's name for the provider.</summary>
    public required string Cloud { get; init; }

    /// <summary>The provider's name for the place.</summary>
    public required string Region { get; init; }

    /// <summary>The provider's name for its size; empty when the order leaves that to the provider's client.</summary>
    public string Size { get; init; } = "";

    /// <summary>The provider's name for its image; empty when the order leaves that to the provider's client.</summary>
    public string Image { get; init; } = "";

    /// <summary>What it costs a month, in hundredths.</summary>
    public long MonthlyCents { get; init; }

    /// <summary>The other terms of its offer; <c>null</c> when an earlier version ordered it, until the leader looks them up.</summary>
    public MachinePrice? Price { get; init; }

    /// <summary>The currency of its costs; empty when unknown.</summary>
    public string Currency => Price?.Currency ?? "";

    /// <summary>Whether it only tests its provider; see <see cref="TestServers"/>.</summary>
    public bool IsTest { get; init; }

    /// <summary>The server that it takes the place of; empty for none.</summary>
    public string Replaces { get; init; } = "";

    /// <summary>Raft ID of that server; 0 for none, and in orders that only name it.</summary>
    public ulong ReplacesId { get; init; }

    /// <summary>The title and country that it keeps from that server, as they were at the time of the order.</summary>
    public AssignedLocation Inherited { get; init; } = AssignedLocation.None;

    /// <summary>Whether that one leaves the fleet once this one serves.</summary>
    public bool Removes { get; init; }

    /// <summary>How many orders it took, this one included.</summary>
    public int Tries { get; init; } = 1;

    /// <summary>The order that failed before; empty for the first.</summary>
    public string After { get; init; } = "";

    /// <summary>Whether an operator chose the provider, so that a retry keeps it.</summary>
    public bool KeepsCloud { get; init; }

    /// <summary>Whether an operator chose the region.</summary>
    public bool KeepsRegion { get; init; }

    /// <summary>Why it was ordered, for people.</summary>
    public string Cause { get; init; } = "";

    /// <summary>The stages that it has gone through. The last one is that of now.</summary>
    public required ImmutableArray<StageTime> Stages { get; init; }

    /// <summary>The provider's id of it; empty before there is one.</summary>
    public string MachineId { get; init; } = "";

    /// <summary>Fingerprint of the credentials that last listed it; empty when none is recorded.</summary>
    public string Account { get; init; } = "";

    /// <summary>Its address; empty before it has one.</summary>
    public string Address { get; init; } = "";

    /// <summary>The address that it is to get; empty for none.</summary>
    public string NextAddress { get; init; } = "";

    /// <summary>What is going on, or in the way.</summary>
    public string Note { get; init; } = "";

    /// <summary>How good its line is; empty before that was measured.</summary>
    public string Quality { get; init; } = "";

    /// <summary>Why it was given up; empty when it was not.</summary>
    public string Failure { get; init; } = "";

    /// <summary>When a censor blocked it; 0 when none has.</summary>
    public long BannedUnixMs { get; init; }

    /// <summary>How far it is.</summary>
    public MachineStage Stage => Stages[^1].Stage;

    /// <summary>Since when it is so far.</summary>
    public long StageUnixMs => Stages[^1].UnixMs;

    /// <summary>How long its stage may take before the leader gives up; <c>null</c> for a stage that is never given up.</summary>
    /// <remarks>A first boot may upgrade packages and reboot before it accepts SSH, and may hold apt's locks after that.</remarks>
    public TimeSpan? StageLimit => Stage switch
    {
        MachineStage.Ordered or MachineStage.Installed or MachineStage.Moving => TimeSpan.FromMinutes(5),
        MachineStage.Created or MachineStage.Addressed => TimeSpan.FromMinutes(30),
        MachineStage.Reached => TimeSpan.FromMinutes(40),
        MachineStage.Joined => TimeSpan.FromMinutes(60),
        _ => null,
    };

    /// <summary>When it was ordered.</summary>
    public long OrderedUnixMs => Stages[0].UnixMs;

    /// <summary>When it first served; 0 before.</summary>
    public long ServedUnixMs => Stages.FirstOrDefault(stage => stage.Stage == MachineStage.Serving).UnixMs;

    /// <summary>Whether the provider has it, or may have it soon.</summary>
    public bool IsStanding => Stage != MachineStage.Gone;

    /// <summary>Whether it was made, or is about to be: one that the provider refused to make counts as none.</summary>
    public bool IsMade => MachineId.Length > 0 || Stage == MachineStage.Ordered;

    /// <summary>Whether it is on its way to serve for the first time.</summary>
    public bool IsComing => Stage < MachineStage.Serving && ServedUnixMs == 0 && !IsTest;

    /// <summary>Whether an operator ordered it.</summary>
    public bool IsRequested => Cause.EndsWith(RequestedCause, StringComparison.Ordinal);

    /// <summary>The place as closed ones are named.</summary>
    public string Place => $"{Cloud}/{Region}";

    /// <summary>What a snapshot holds of it.</summary>
    public MachineRecord ToRecord() => new()
    {
        Id = Id,
        Name = Name,
        Cloud = Cloud,
        Region = Region,
        Size = Size,
        Image = Image,
        MonthlyCents = (ulong)MonthlyCents,
        Price = Price?.ToRecord(),
        IsTest = IsTest,
        Replaces = Replaces,
        Removes = Removes,
        Tries = (uint)Tries,
        After = After,
        KeepsCloud = KeepsCloud,
        KeepsRegion = KeepsRegion,
        Cause = Cause,
        Stages = { Stages.Select(stage => new StageTimeRecord { Stage = stage.Stage, TimeUnixMs = stage.UnixMs }) },
        MachineId = MachineId,
        Address = Address,
        NextAddress = NextAddress,
        Note = Note,
        Quality = Quality,
        Failure = Failure,
        BannedUnixMs = BannedUnixMs,
        ReplacesId = ReplacesId,
        InheritedTitle = Inherited.Title,
        InheritedCountry = Inherited.Country,
        Account = Account,
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static Machine From(MachineRecord record) => new()
    {
        Id = record.Id,
        Name = record.Name,
        Cloud = record.Cloud,
        Region = record.Region,
        Size = record.Size,
        Image = record.Image,
        MonthlyCents = (long)record.MonthlyCents,
        Price = MachinePrice.From(record.Price),
        IsTest = record.IsTest,
        Replaces = record.Replaces,
        Removes = record.Removes,
        Tries = (int)record.Tries,
        After = record.After,
        KeepsCloud = record.KeepsCloud,
        KeepsRegion = record.KeepsRegion,
        Cause = record.Cause,
        Stages = [.. record.Stages.Select(stage => new StageTime(stage.Stage, stage.TimeUnixMs))],
        MachineId = record.MachineId,
        Address = record.Address,
        NextAddress = record.NextAddress,
        Note = record.Note,
        Quality = record.Quality,
        Failure = record.Failure,
        BannedUnixMs = record.BannedUnixMs,
        ReplacesId = record.ReplacesId,
        Inherited = new AssignedLocation(record.InheritedTitle, record.InheritedCountry),
        Account = record.Account,
    };
}
