using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>Writes all users to a stream.</summary>
internal static class UserExport
{
    private const int BufferBytes = 32 << 10;
    private const string CsvHeader =
        "name,state,uuid,createdAt,expiresAt,onHoldDays,quotaBytes,usedBytes,nextResetAt,deviceLimit,lastSeenAt,groups,note,"
        + "reset,subscriptionUrl,plan,termDays,extraBytes,leftBytes";

    /// <summary>Writes the JSON that an import reads, with the keys for other panels' subscription URLs.</summary>
    public static async Task WriteJsonAsync(Stream target, FleetData fleet, IFleetSecrets secrets, long nowUnixMs)
    {
        await using var json = new Utf8JsonWriter(
            target,
            new JsonWriterOptions { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }
        );
        json.WriteStartObject();
        json.WriteString("format", ExportFile.Format);
        json.WriteStartObject("signingKeys");
        IEnumerable<string> keyIds = fleet
            .Users.Users.Values.Where(user => user.HasSignedTokens)
            .Select(user => SignedSubscription.Parse(user.PanelToken).KeyId);
        foreach (string name in keyIds.Distinct().Select(PanelTokens.SecretName))
        {
            json.WriteString(name, secrets.Read(name));
        }

        json.WriteEndObject();
        json.WriteStartArray("users");
        foreach (FleetUser user in fleet.Users.Users.Values)
        {
            ExportFile.Write(json, user, fleet.Traffic, nowUnixMs);
            if (json.BytesPending > BufferBytes)
            {
                await json.FlushAsync();
            }
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    /// <summary>Writes a table for spreadsheets. It has a byte-order mark, without which Excel does not read UTF-8.</summary>
    public static async Task WriteCsvAsync(Stream target, FleetData fleet, Func<FleetUser, string> subscriptionUrl, long nowUnixMs)
    {
        await using var csv = new StreamWriter(target, Encoding.UTF8, BufferBytes, leaveOpen: true) { NewLine = "\r\n" };
        await csv.WriteLineAsync(CsvHeader);
        foreach (FleetUser user in fleet.Users.Users.Values)
        {
            var balance = Balance.Of(user, fleet.Traffic, nowUnixMs);
            string[] cells =
            [
                TextCell(user.Name),
                UserStates.Of(user, nowUnixMs),
                user.Id,
                Time(user.AddedUnixMs),
                Time(user.ExpiresUnixMs),
                Days(user.HoldMs),
                $"{user.QuotaBytes}",
                $"{balance.UsedBytes}",
                Time(Quota.NextReset(user, nowUnixMs)),
                $"{user.Devices}",
                Time(fleet.Traffic.Users.GetValueOrDefault(user.Number)?.SeenUnixMs ?? 0),
                TextCell(user.Groups),
                TextCell(user.Note),
                user.ResetDayOfMonth > 0 ? $"monthly:{user.ResetDayOfMonth}"
                : user.ResetDays > 0 ? $"{user.ResetDays}d"
                : "",
                subscriptionUrl(user),
                TextCell(user.Plan),
                user.TermMs == 0 ? "" : Days(user.TermMs),
                $"{balance.ExtraBytes}",
                $"{balance.LeftBytes}",
            ];
            await csv.WriteLineAsync(string.Join(',', cells));
        }
    }

    /// <summary>A quoted cell. An apostrophe precedes what a spreadsheet would read as a formula, number, date or truth value.</summary>
    public static string TextCell(string text)
    {
        bool isPlain =
            text.Length == 0
            || (char.IsLetter(text[0]) && !bool.TryParse(text, out _) && !DateTime.TryParse(text, CultureInfo.InvariantCulture, out _));

        // Where the list separator is a semicolon, a spreadsheet starts a new cell there despite the quotes.
        IEnumerable<string> parts = text.Split(';')
            .Select((part, i) => (i == 0 ? !isPlain : part.TrimStart(' ', '"') is ['=' or '+' or '-' or '@', ..]) ? $"'{part}" : part);
        return $"\"{string.Join(';', parts).Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }

    // Nine decimals keep every millisecond. Three could be read as thousands.
    private static string Days(long ms) =>
        ((double)ms / TimeSpan.MillisecondsPerDay).ToString(
            ms % TimeSpan.MillisecondsPerDay == 0 ? "0" : "F9",
            CultureInfo.InvariantCulture
        );

    private static string Time(long unixMs) =>
        Timestamp.OrNull(unixMs)?.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture) ?? "";
}
