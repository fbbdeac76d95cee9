using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>Collects the results of an import, and describes them.</summary>
internal sealed class ImportReport(bool listsAll)
{
    private const int MaxNamesInSummary = 20;

    private readonly List<ImportedUserResponse> _users = [];

    // Most users have the same lists, and one copy of each keeps a large report small.
    private readonly Dictionary<string, IReadOnlyList<string>> _lists = [];
    private int _added;
    private int _updated;

    /// <summary>Whether some users' subscription URLs need a signing key that the fleet lacks.</summary>
    public bool LacksKey { get; set; }

    /// <summary>The totals, on one line.</summary>
    public static string Summary(UserImportResponse import, bool isDryRun)
    {
        int partial = import.Users.Count(user => user.Lost.Count > 0) - import.Skipped.Count;
        int removed = import.Users.Count(user => user.Result == "removed");
        int unchanged = import.Total - import.Imported - import.Updated - import.Skipped.Count - removed;
        string more = import.Skipped.Count > MaxNamesInSummary ? $" and {import.Skipped.Count - MaxNamesInSummary} more" : "";
        return (isDryRun ? "Dry run: nothing was changed. " : "")
            + $"{import.Imported} of {import.Total} users {(isDryRun ? "would be" : "were")} imported, with their UUIDs."
            + (import.Updated > 0 ? $" Updated: {Plural.Of(import.Updated, "user")}." : "")
            + (unchanged > 0 ? $" Already present: {Plural.Of(unchanged, "user")}." : "")
            + (removed > 0 ? $" Removed earlier, and not restored: {Plural.Of(removed, "user")}." : "")
            + (partial > 0 ? $" Incomplete: {Plural.Of(partial, "user")}." : "")
            + (import.Skipped.Count > 0 ? $" Skipped: {string.Join(", ", import.Skipped.Take(MaxNamesInSummary))}{more}." : "");
    }

    /// <summary>One user's result, on one line.</summary>
    public static string Describe(ImportedUserResponse user) =>
        $"{user.Name}: {user.Result}.{Part("Read", "; ", user.Read is { } read ? RowValues.Describe(read) : [])}"
        + Part(user.Result == "updated" ? "Taken from the file" : "Kept", ", ", user.Kept)
        + $"{Part(user.Result == "skipped" ? "Reason" : "Not kept", "; ", user.Lost)}{Part("Note", "; ", user.Notes)}";

    /// <summary>Adds a user's result.</summary>
    public void Add(ImportedUserResponse user)
    {
        _added += user.Result == "added" ? 1 : 0;
        _updated += user.Result == "updated" ? 1 : 0;
        if (listsAll || user.Result == "updated" || user.Lost.Count > 0 || user.Notes.Count > 0)
        {
            _users.Add(user with { Kept = Shared(user.Kept), Lost = Shared(user.Lost), Notes = Shared(user.Notes) });
        }
    }

    /// <summary>The whole report.</summary>
    public UserImportResponse ToResponse(PanelFile file, OldLinkTally links)
    {
        bool lacksPages = file.MissingPages is not null;
        (bool Applies, string Text)[] warnings =
        [
            (lacksPages, file.MissingPages ?? ""),
            (LacksKey, "Old subscription URLs need the panel's signing key. Store it with 'nexaloak secrets set marzban --file FILE'."),
        ];
        return new(
            file.Count,
            _added,
            _updated,
            [.. _users.Where(user => user.Result == "skipped").Select(user => user.Name)],
            Complete: !lacksPages && _users.All(user => user.Lost.Count == 0),
            [.. file.Warnings, .. warnings.Where(warning => warning.Applies).Select(warning => warning.Text), .. links.Warnings()],
            _users
        );
    }

    private static string Part(string label, string separator, IReadOnlyList<string> items) =>
        items.Count == 0 ? "" : $" {label}: {string.Join(separator, items)}.";

    private IReadOnlyList<string> Shared(IReadOnlyList<string> list)
    {
        string key = string.Join('\n', list);
        return _lists.TryAdd(key, list) ? list : _lists[key];
    }
}
