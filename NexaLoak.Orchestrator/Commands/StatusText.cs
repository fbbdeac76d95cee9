using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Words a node's status for people: plain lines, as wide as there is room, that programs can read too.</summary>
/// <param name="status">The answer of the node.</param>
/// <param name="now">This machine's time.</param>
/// <param name="width">Columns of the terminal; <c>null</c> when lines may be as long as they like.</param>
internal sealed class StatusText(NodeStatus status, DateTimeOffset now, int? width)
{
    private const int Gap = 2;

    // Columns of the table of servers, for ever narrower terminals.
    private static readonly int[][] Choices = [[0, 1, 2, 3, 4, 5], [0, 1, 2, 4, 5], [0, 2, 4, 5], [0, 2, 5], [0, 2]];

    private readonly int _width = width ?? int.MaxValue;

    /// <summary>All lines. The first says who has to act.</summary>
    public IReadOnlyList<string> Lines(bool isVerbose = false)
    {
        string[] below = [.. isVerbose ? Details() : [], .. Essentials(isVerbose), .. Advice(isVerbose)];
        return [.. Verdict(isVerbose), "", .. Servers(), .. below.Length > 0 ? below.SelectMany(line => Wrap(line, 0, 2)).Prepend("") : []];
    }

    private IEnumerable<string> Verdict(bool isVerbose)
    {
        if (status.Verdict is not { } verdict)
        {
            return Wrap($"{status.Node} runs version {status.Version}, which has no health summary. Upgrade it.", 0, 0);
        }

        VerdictStatus[] causes = [.. status.Problems?.Where(problem => problem is { AbsorbedBy: null, IsAdvice: false }) ?? []];
        return verdict.Level == "well" && status.Role != "exit" && !isVerbose ? Wrap(verdict.Headline, 0, 2)
            : causes.DefaultIfEmpty(verdict).SelectMany(cause => Problem(cause, isVerbose).Prepend("")).Skip(1);
    }

    private IEnumerable<string> Problem(VerdictStatus verdict, bool isVerbose)
    {
        string headline = verdict.Level switch
        {
            "needs-you" => $"Needs you: {verdict.Headline}",
            "handled" => $"Being handled: {verdict.Headline}",
            _ => verdict.Headline,
        };
        return
        [
            .. Wrap(headline, 0, 2),
            .. verdict.Since is { } since ? Wrap($"Since: {Time(since)}, {Age(since)} ago", 0, 7) : [],
            .. verdict.Doing.Length > 0 ? Wrap($"Fleet: {verdict.Doing}", 0, 7) : [],
            .. Wrap($"You:   {verdict.You}", 0, 7),
            .. (status.Problems ?? []).Where(effect => isVerbose && effect.AbsorbedBy == verdict.Headline)
                .SelectMany(effect => Wrap($"Effect: {effect.Headline}", 0, 7)),
        ];
    }

    // The fewer columns a terminal has, the fewer the table has. What does not fit goes below its server, and no word is ever cut.
    private IEnumerable<string> Servers()
    {
        List<(string[] Cells, string Why)> rows = [(["node", "address", "state", "since", "published", "role"], "why"), .. Rows()];
        int[] shown = Choices.FirstOrDefault(columns => WidthOf(rows, columns) <= _width) ?? Choices[^1];
        bool isWhyBeside = WidthOf(rows, shown) + Gap + rows.Max(row => row.Why.Length) <= _width;
        foreach ((string[] cells, string why) in rows)
        {
            IEnumerable<string> padded = shown.Select(column => cells[column].PadRight(rows.Max(row => row.Cells[column].Length) + Gap));
            string line = string.Concat(padded);
            yield return (isWhyBeside ? line + why : line).TrimEnd();
            if (!isWhyBeside && why.Length > 0 && cells != rows[0].Cells)
            {
                foreach (string part in Wrap(why, 4, 4))
                {
                    yield return part;
                }
            }
        }
    }

    private IEnumerable<(string[] Cells, string Why)> Rows() => status.Servers is { } servers
        ? servers.Select(server =>
            (Row(server.Id, server.Address, server.State, server.Since, server.Published, server.Entry ? "entry" : server.Role),
                Clean(server.Why)))
        : status.Nodes.Select(node => (Row(node.Name, node.Address, node.Condition, node.HealthSince, node.Published, null), ""));

    private static string[] Row(string name, string address, string state, DateTimeOffset? since, bool isPublished, string? role) =>
    [
        Clean(name), address.Length == 0 ? "-" : Clean(address), Clean(state), since is { } time ? Time(time) : "-",
        isPublished ? "yes" : "no", Clean(role ?? "-"),
    ];

    private IEnumerable<string> Details()
    {
        string leader = status.Leader is { } name ? $"{name} leads" : "no leader known";
        yield return $"{status.Node} of cluster {status.Cluster}: {status.Role} in term {status.Term}, {leader}";
        string state = $"{status.State.Hash[..Math.Min(12, status.State.Hash.Length)]} at {status.State.AppliedIndex}";
        yield return $"committed {status.CommitIndex}, applied {status.AppliedIndex}, snapshot at {status.SnapshotIndex}, state {state}";
        yield return $"{status.Domain.Name}: {(status.Domain.Addresses.Count == 0 ? "no addresses" : string.Join(' ', status.Domain.Addresses))}";
        if (status.Role == "exit")
        {
            yield return "An exit node has no log, and knows only its own address in DNS. A voter's status shows the whole fleet.";
        }

        string?[] troubles = [status.Failure, status.Trouble, status.Domain.Frozen, status.Domain.Error, status.Vpn?.Error];
        foreach (string trouble in troubles.OfType<string>().Distinct())
        {
            yield return $"! {trouble}";
        }

        foreach (DegradedStatus degraded in status.Degraded ?? [])
        {
            yield return $"degraded: {degraded.Controller} on {degraded.Server} since {Time(degraded.Since)}";
        }

        if (status.Names is { Served.Count: > 0 } names)
        {
            yield return $"names served: {string.Join(' ', names.Served)}";
        }

        if (status.Names?.Primary is { } primary && primary != status.Domain.Name)
        {
            yield return $"next primary name: {primary}";
        }

        foreach (FoundStatus found in status.Names?.Found ?? [])
        {
            string next = found.Wanted ? "the fleet is taking it over" : "'nexaloak dns adopt' takes it over";
            yield return $"found: {found.Address} at {found.Name}, not created by the fleet; {next}";
        }

        if (status.Deletions is { } deletions)
        {
            yield return $"automatic deletions: {deletions}";
        }

        foreach (RentedStatus rented in status.Rented ?? [])
        {
            string price = rented.Monthly.ToString("0.00", CultureInfo.InvariantCulture);
            yield return $"rented: {rented.Name} in {rented.Place} for {price} a month, {rented.Stage} since {Time(rented.Since)}{(rented.Note is null ? "" : $" ({rented.Note})")}";
        }

        if (status.Vpn is { } vpn && (vpn.State != "elsewhere" || vpn.Document is not null))
        {
            yield return $"VPN service of {status.Node}: {vpn.Text}";
        }

        if (status.Vpn?.Document is { } document)
        {
            string author = document.Author is null ? "" : $" by {document.Author}";
            string node = document.Node is null ? "" : $" on {document.Node}";
            string candidate = status.Vpn.DocumentVersion > document.Version
                ? $"; version {status.Vpn.DocumentVersion} is not stable yet, see 'nexaloak vpn rollout'"
                : "";
            yield return $"VPN document: version {document.Version}, set{author}{node} at {Time(document.SetAt)}{candidate}";
        }

        if (status.Mesh is { } mesh)
        {
            yield return $"mesh: {mesh}";
        }
    }

    private List<string> Advice(bool isVerbose)
    {
        List<string> lines =
        [
            .. status.Advice?.Where(one => isVerbose || !one.Dismissed)
                .Select(one => $"{(one.Dismissed ? "Dismissed" : "Advice")} ({one.Id}): {one.Message}")
                ?? [.. status.PathNotes ?? [], .. status.AccessNotes ?? []],
        ];
        return status.Advice?.FirstOrDefault(one => !one.Dismissed) is { } first
            ? [.. lines, $"To hide advice, run for example 'nexaloak alerts dismiss {first.Id}'."]
            : lines;
    }

    private IEnumerable<string> Essentials(bool isVerbose)
    {
        foreach (string file in status.CorruptFiles ?? [])
        {
            yield return $"corrupt file set aside: {file}";
        }

        if (status.Vpn?.Warning is { } warning)
        {
            yield return $"! {warning}";
        }

        if (status.Vpn is { Users: > 0 and var users })
        {
            yield return $"VPN users: {users.ToString(CultureInfo.InvariantCulture)}{(status.Vpn.Traffic is { } traffic ? $", {traffic.Text}" : "")}";
        }

        if (status.Backup is { CopiedAt: { } copied } backup && (isVerbose || backup.OnlyServer is not null))
        {
            string place = backup.Destination switch { "telegram" => "sent to Telegram", "upload" => "uploaded", _ => "downloaded" };
            yield return $"Last backup: {place} {Age(copied)} ago{(backup.UnsavedSince is null ? ", with all changes" : "")}";
        }

        if (status.Picture is { } picture && (isVerbose || !picture.Fresh))
        {
            string heard = picture.LeaderHeardAt is { } time ? $"a leader was heard {Age(time)} ago" : "no leader was heard since the start";
            string changed = picture.ChangedAt is { } last ? $"the fleet's state changed {Age(last)} ago" : "the fleet has no state yet";
            yield return $"{(picture.Fresh ? "up to date" : "old")}: {heard}, {changed}";
        }
    }

    private static int WidthOf(List<(string[] Cells, string Why)> rows, int[] columns) =>
        columns.Sum(column => rows.Max(row => row.Cells[column].Length) + Gap) - Gap;

    private IEnumerable<string> Wrap(string text, int first, int next)
    {
        var line = new StringBuilder(new string(' ', first));
        bool isEmpty = true;
        foreach (string word in Clean(text).Split(' '))
        {
            if (!isEmpty && line.Length + 1 + word.Length > _width)
            {
                yield return line.ToString();
                line.Clear().Append(' ', next);
                isEmpty = true;
            }

            line.Append(isEmpty ? "" : " ").Append(word);
            isEmpty = false;
        }

        yield return line.ToString();
    }

    // A name or an error may come from anywhere. Nothing in it moves the cursor, changes the colour, or turns the direction of the line.
    private static string Clean(string text) => string.Concat(text.EnumerateRunes().Select(rune => IsHarmless(rune) ? rune.ToString() : "?"));

    private static bool IsHarmless(Rune rune) => Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format
        or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator or UnicodeCategory.PrivateUse);

    private static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    private string Age(DateTimeOffset time) => Words.Duration((long)(now - time).TotalMilliseconds);
}
