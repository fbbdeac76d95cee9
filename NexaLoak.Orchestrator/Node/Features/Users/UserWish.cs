using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>What an operator wants of a user. What is <c>null</c> stays as it is.</summary>
internal sealed record UserWish
{
    /// <summary>Until when the user is let in, in milliseconds since 1970-01-01 UTC; 0 for ever.</summary>
    public long? Expires { get; init; }

    /// <summary>For how many milliseconds from the first connection on.</summary>
    public long? Hold { get; init; }

    /// <summary>Whether the user is kept out for now.</summary>
    public bool? Off { get; init; }

    /// <summary>A note.</summary>
    public string? Note { get; init; }

    /// <summary>From how many addresses at the same time; 0 for any number.</summary>
    public uint? Devices { get; init; }

    /// <summary>The user's groups, with commas between them.</summary>
    public string? Groups { get; init; }

    /// <summary>How much the user may take in a period, in bytes; 0 for no limit.</summary>
    public ulong? Quota { get; init; }

    /// <summary>Days of a period; 0 for one that never ends.</summary>
    public uint? Reset { get; init; }

    /// <summary>The patch that makes these changes to a user.</summary>
    /// <exception cref="OperatorException">A group has a name that none can have.</exception>
    public PatchUser ToPatch(string name)
    {
        var patch = new PatchUser { Name = name };
        Expires.IfGiven(value => patch.ExpiresUnixMs = value);
        Hold.IfGiven(value => patch.HoldMs = value);
        Off.IfGiven(value => patch.IsOff = value);
        Note.IfGiven(value => patch.Note = FleetRules.ToText(value));
        Devices.IfGiven(value => patch.Devices = value);
        Quota.IfGiven(value => patch.QuotaBytes = value);
        Reset.IfGiven(value => patch.ResetDays = value);
        Groups.IfGiven(value => patch.Groups = ReadGroups(value));
        return patch;
    }

    private static string ReadGroups(string typed)
    {
        string[] names = [.. typed.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(name => name.ToLowerInvariant()).Distinct().Order(StringComparer.Ordinal)];
        return names.FirstOrDefault(name => !FleetRules.IsName(name)) is { } wrong
            ? throw new OperatorException($"'{FleetRules.ToText(wrong)}' is not a group's name: 1 to {FleetLimits.NameLength} letters, digits and hyphens, such as premium.")
            : string.Join(',', names);
    }
}
