using System.Text.Json;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>A user in the JSON of <c>users export</c>. Unset fields are left out.</summary>
internal static class ExportFile
{
    /// <summary>The value of the file's <c>format</c>.</summary>
    public const string Format = "nexaloak-users-1";

    /// <summary>Writes a user.</summary>
    public static void Write(Utf8JsonWriter json, FleetUser user, FleetTraffic traffic, long nowUnixMs)
    {
        (ulong up, ulong down) = Quota.Used(user, traffic, nowUnixMs);
        UserTraffic counted = traffic.Users.GetValueOrDefault(user.Number) ?? UserTraffic.None;
        json.WriteStartObject();
        Text("name", user.Name);
        Text("uuid", user.Id);
        Text("vmessId", user.VmessId);
        Text("trojanPassword", user.TrojanPassword);
        Text("shadowsocksPassword", user.ShadowsocksPassword);
        Text("linkSettings", user.LinkSettings.Text);
        Text("token", user.Token);
        Text("panelToken", user.PanelToken);
        Text("note", user.Note);
        Text("groups", user.Groups);
        json.WriteBoolean("disabled", user.IsOff);
        json.WriteBoolean("needsExactName", user.NeedsExactName);
        Time("createdAt", user.AddedUnixMs);
        Time("expiresAt", user.ExpiresUnixMs);
        Number("onHoldMs", (ulong)user.HoldMs);
        Number("deviceLimit", user.Devices);
        Number("quotaBytes", user.QuotaBytes);
        Number("usedBytes", up + down);
        Time("usedSince", Quota.PeriodAt(user, nowUnixMs));
        Number("resetDays", user.ResetDays);
        Number("resetDayOfMonth", user.ResetDayOfMonth);
        Text("previousUuid", user.LastId);
        Text("previousVmessId", user.LastVmessId);
        Text("previousTrojanPassword", user.LastTrojanPassword);
        Text("previousShadowsocksPassword", user.LastShadowsocksPassword);
        Text("previousLinkSettings", user.LastLinkSettings.Text);
        Text("previousToken", user.LastToken);
        Time("previousValidUntil", user.LastIdUntilUnixMs);
        Time("lastSeenAt", counted.SeenUnixMs);
        if (counted.Days is { Counts.IsEmpty: false } days)
        {
            Time("newestDay", days.Newest * TimeSpan.MillisecondsPerDay);
            json.WritePropertyName("dailyBytes");
            json.WriteRawValue($"[{string.Join(", ", days.Counts)}]");
        }

        json.WriteEndObject();

        void Text(string name, string value)
        {
            if (value.Length > 0)
            {
                json.WriteString(name, value);
            }
        }

        void Number(string name, ulong value)
        {
            if (value > 0)
            {
                json.WriteNumber(name, value);
            }
        }

        void Time(string name, long unixMs)
        {
            if (unixMs > 0)
            {
                json.WriteString(name, Timestamp.Of(unixMs).UtcDateTime);
            }
        }
    }

    /// <summary>Reads what <see cref="Write"/> wrote.</summary>
    public static PanelUser Read(JsonElement row) => PanelUser.Read(row.Exact("name"), user =>
        {
            user.Credentials.Add("vless", row.Exact("uuid"));
            user.Credentials.Add("vmess", row.Exact("vmessId"));
            user.Credentials.Add("trojan", row.Exact("trojanPassword"));
            user.Credentials.Add("shadowsocks", row.Exact("shadowsocksPassword"));
            user.Record.MergeFrom(
                new UserRecord
                {
                    LinkSettings = LinkSettings.Parse(row.Exact("linkSettings")).Text,
                    Token = row.Exact("token"),
                    PanelToken = row.Exact("panelToken"),
                    Note = row.Exact("note"),
                    IsOff = row.Flag("disabled") == true,
                    NeedsExactName = row.Flag("needsExactName") == true,
                    AddedUnixMs = row.Time("createdAt"),
                    ExpiresUnixMs = row.Time("expiresAt"),
                    HoldMs = row.Signed("onHoldMs"),
                    Devices = row.Amount("deviceLimit"),
                    QuotaBytes = row.Bytes("quotaBytes"),
                    UsedBytes = row.Bytes("usedBytes"),
                    CountedFromUnixMs = row.Time("usedSince"),
                    ResetDays = row.Amount("resetDays"),
                    ResetDayOfMonth = row.Amount("resetDayOfMonth"),
                    LastId = row.Exact("previousUuid"),
                    LastVmessId = row.Exact("previousVmessId"),
                    LastTrojanPassword = row.Exact("previousTrojanPassword"),
                    LastShadowsocksPassword = row.Exact("previousShadowsocksPassword"),
                    LastLinkSettings = LinkSettings.Parse(row.Exact("previousLinkSettings")).Text,
                    LastToken = row.Exact("previousToken"),
                    LastIdUntilUnixMs = row.Time("previousValidUntil"),
                }
            );
            user.SetGroups(row.Exact("groups").Split(','));
            (user.IsExported, user.SeenUnixMs) = (true, row.Time("lastSeenAt"));
            user.Days = new History(
                row.Time("newestDay") / TimeSpan.MillisecondsPerDay,
                [.. row.List("dailyBytes").Take(UserTraffic.MostDays).Select(day => day.GetUInt64())]
            ).ToRecord();
        });
}
