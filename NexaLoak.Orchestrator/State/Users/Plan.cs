using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>What a sale or a renewal gives an account. The limits mean the same as in <see cref="FleetUser"/>.</summary>
internal sealed record Plan(string Name)
{
    /// <summary>The time that it adds; 0 for an account that never expires.</summary>
    public long TermMs { get; init; }

    public ulong QuotaBytes { get; init; }

    public uint ResetDays { get; init; }

    public uint ResetDayOfMonth { get; init; }

    public uint Devices { get; init; }

    public string Groups { get; init; } = "";

    /// <summary>Whether the time of a new or expired account starts with its first use.</summary>
    public bool IsOnHold { get; init; }

    /// <summary>The plan with the fields that the record has.</summary>
    public Plan With(PlanRecord patch) =>
        this with
        {
            TermMs = patch.HasTermMs ? patch.TermMs : TermMs,
            QuotaBytes = patch.HasQuotaBytes ? patch.QuotaBytes : QuotaBytes,
            ResetDays = patch.HasResetDays || patch.ResetDayOfMonth > 0 ? patch.ResetDays : ResetDays,
            ResetDayOfMonth = patch.HasResetDayOfMonth || patch.HasResetDays ? patch.ResetDayOfMonth : ResetDayOfMonth,
            Devices = patch.HasDevices ? patch.Devices : Devices,
            Groups = patch.HasGroups ? patch.Groups : Groups,
            IsOnHold = patch.HasIsOnHold ? patch.IsOnHold : IsOnHold,
        };

    /// <summary>The user with this plan's limits, and with its time added to what the user has left.</summary>
    public FleetUser ApplyTo(FleetUser user, long nowUnixMs)
    {
        FleetUser limited = user with
        {
            Plan = Name,
            TermMs = TermMs,
            QuotaBytes = QuotaBytes,
            ResetDays = ResetDays,
            ResetDayOfMonth = ResetDayOfMonth,
            Devices = Devices,
            Groups = Groups,
        };
        return TermMs == 0 ? limited with { ExpiresUnixMs = 0, HoldMs = 0 }
            : user.HoldMs > 0 || user.ExpiresUnixMs > nowUnixMs ? UserChanges.Apply(limited, new ChangeUsers { AddMs = TermMs }, nowUnixMs)
            : IsOnHold ? limited with { ExpiresUnixMs = 0, HoldMs = TermMs }
            : limited with { ExpiresUnixMs = nowUnixMs + TermMs };
    }

    /// <summary>Its part of a snapshot.</summary>
    public PlanRecord ToRecord() =>
        new()
        {
            Name = Name,
            TermMs = TermMs,
            QuotaBytes = QuotaBytes,
            ResetDays = ResetDays,
            ResetDayOfMonth = ResetDayOfMonth,
            Devices = Devices,
            Groups = Groups,
            IsOnHold = IsOnHold,
        };
}
