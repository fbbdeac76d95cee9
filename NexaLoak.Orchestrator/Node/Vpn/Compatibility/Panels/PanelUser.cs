using System.Text.Json;
using NexaLoak.Orchestrator.Compatibility.Panels.Sheets;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>A user as read from a panel's file, with all that could not be read.</summary>
internal sealed class PanelUser
{
    /// <summary>The settings.</summary>
    public UserRecord Record { get; } = new();

    /// <summary>The credentials of the user's links.</summary>
    public PanelCredentials Credentials { get; } = new();

    /// <summary>The inbounds on which the panel serves the user.</summary>
    public IReadOnlyCollection<PanelInbound> Inbounds { get; set; } = [];

    /// <summary>The user's links in the panel, without credentials. An empty one stands for those that the file lacks.</summary>
    public IReadOnlyList<string> Links { get; set; } = [];

    /// <summary>Whether the panel limits the user's hardware IDs, and may therefore refuse a request without one.</summary>
    public bool HasHardwareLimit { get; private set; }

    /// <summary>When the user was last online; 0 if unknown.</summary>
    public long SeenUnixMs { get; set; }

    /// <summary>The daily usage; <c>null</c> if unknown.</summary>
    public HistoryRecord? Days { get; set; }

    /// <summary>Whether the user comes from a fleet's export, whose usage may include what this fleet has counted.</summary>
    public bool IsExported { get; set; }

    /// <summary>How a table states the user; <c>null</c> for a user of a panel or of the JSON export.</summary>
    public SheetRow? Row { get; set; }

    /// <summary>The settings that the file does not have, so that an update leaves them as they are.</summary>
    public IReadOnlyList<ImportSetting> Omitted { get; set; } = [];

    /// <summary>What the fleet cannot keep.</summary>
    public List<string> Lost { get; } = [];

    /// <summary>What works differently in the fleet.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Why the user cannot be imported; <c>null</c> if nothing prevents it.</summary>
    public string? Error { get; private set; }

    /// <summary>Reads one user. A malformed record becomes an <see cref="Error"/>, and does not affect the others.</summary>
    public static PanelUser Read(string name, Action<PanelUser> read)
    {
        var user = new PanelUser { Record = { Name = name.Trim() } };
        try
        {
            read(user);
            user.Credentials.ApplyTo(user);
            user.Error =
                !UserCommands.IsName(user.Record.Name) ? $"a name must be one line of 1 to {UserCommands.NameLength} characters"
                : !UserCommands.IsValid(user.Record) ? "a credential, token, group or reset period is malformed or too long"
                : null;
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException)
        {
            user.Error = FleetRules.ToText(error.Message);
        }

        return user;
    }

    /// <summary>Records a loss once, if the user has what is lost.</summary>
    public void Lose(bool applies, string what)
    {
        if (applies && !Lost.Contains(what))
        {
            Lost.Add(what);
        }
    }

    /// <summary>Disables a user whom the panel does not serve although the user's own status would allow it.</summary>
    public void KeepOut(string reason)
    {
        if (!Record.IsOff)
        {
            Record.IsOff = true;
            Notes.Add($"disabled, because {reason} in the panel");
        }
    }

    /// <summary>Sets the note, and appends details for which the fleet has no field.</summary>
    public void SetNote(string note, params (string Label, string Value)[] details)
    {
        IEnumerable<string> parts = details
            .Where(detail => detail.Value is not ("" or "0"))
            .Select(detail => $"{detail.Label}: {detail.Value}");
        string text = string.Join("; ", parts.Prepend(note.Trim()).Where(part => part.Length > 0));
        Record.Note = FleetRules.ToText(text);
        Lose(Record.Note.Length < text.Length, "the end of the note, which is too long");
    }

    /// <summary>Sets the groups, in the spelling that the fleet allows.</summary>
    public void SetGroups(params IEnumerable<string> names)
    {
        var groups = new SortedSet<string>(StringComparer.Ordinal);
        foreach (string name in names.Where(name => name.Length > 0))
        {
            string group = name.Trim().ToLowerInvariant().Replace(' ', '-').Replace('_', '-');
            if (FleetRules.IsName(group) && groups.Sum(other => other.Length + 1) + group.Length <= FleetLimits.TextLength)
            {
                groups.Add(group);
            }
            else
            {
                Lose(true, $"the group '{FleetRules.ToText(name, FleetLimits.NameLength)}': use up to 32 Latin letters and digits");
            }
        }

        Record.Groups = string.Join(',', groups);
    }

    /// <summary>Uses a limit on hardware IDs as the device limit, unless the one on addresses is higher.</summary>
    public void SetHardwareLimit(uint devices)
    {
        if (devices > 0)
        {
            HasHardwareLimit = true;
            Lose(Record.Devices > 0 && Record.Devices != devices, "the lower of the limits on IP addresses and on hardware IDs");
            Record.Devices = Math.Max(Record.Devices, devices);
            Notes.Add("hardware IDs are not imported: devices register again if 'nexaloak users devices mode' is count");
        }
    }

    /// <summary>Sets the token of a panel that stores it.</summary>
    public void SetToken(string token)
    {
        bool isUsable = !token.StartsWith(FleetUser.Signed) && FleetRules.IsText(token);
        Record.PanelToken = isUsable ? token : "";
        Lose(!isUsable, "the subscription URL, whose token is malformed");
    }

    /// <summary>Resets the usage at an interval, with one reset at <paramref name="anchorUnixMs"/>.</summary>
    public void ResetEvery(uint days, long anchorUnixMs, long nowUnixMs)
    {
        long length = days * TimeSpan.MillisecondsPerDay;
        (Record.ResetDays, Record.CountedFromUnixMs) = (days, nowUnixMs - ((((nowUnixMs - anchorUnixMs) % length) + length) % length));
    }

    /// <summary>Resets the usage on a day of the week.</summary>
    public void ResetWeekly(DayOfWeek day, long nowUnixMs) =>
        ResetEvery(7, (day - DateTime.UnixEpoch.DayOfWeek) * TimeSpan.MillisecondsPerDay, nowUnixMs);

    /// <summary>Resets the usage on a day of the month.</summary>
    public void ResetMonthly(uint day, long nowUnixMs)
    {
        Record.ResetDayOfMonth = Math.Clamp(day, 1, 31);
        Record.CountedFromUnixMs = Quota.PeriodAt(FleetUser.From(Record), nowUnixMs);
    }
}
