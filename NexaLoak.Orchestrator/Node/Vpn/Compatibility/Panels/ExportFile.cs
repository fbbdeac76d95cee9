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

    private static readonly (string Protocol, string Field, string PreviousField)[] CredentialFields =
    [
        ("vmess", "vmessId", "previousVmessId"),
        ("trojan", "trojanPassword", "previousTrojanPassword"),
        ("shadowsocks", "shadowsocksPassword", "previousShadowsocksPassword"),
        ("hysteria", "hysteriaPassword", "previousHysteriaPassword"),
        (ProtocolCredentials.Shadowsocks2022, "shadowsocks2022Key", "previousShadowsocks2022Key"),
    ];

    /// <summary>Writes a user.</summary>
    public static void Write(Utf8JsonWriter json, FleetUser user, FleetTraffic traffic, long nowUnixMs)
    {
        var balance = Balance.Of(user, traffic, nowUnixMs);
        UserTraffic counted = traffic.Users.GetValueOrDefault(user.Number) ?? UserTraffic.None;
        json.WriteStartObject();
        Text("name", user.Name);
        Text("uuid", user.Id);
        Array.ForEach(CredentialFields, one => Text(one.Field, user.Credentials[one.Protocol]));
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
        Text("plan", user.Plan);
        Number("termMs", (ulong)user.TermMs);
        Number("deviceLimit", user.Devices);
        Number("quotaBytes", user.QuotaBytes);
        Number("topUpBytes", balance.ExtraBytes);
        Time("topUpUntil", user.TopUpUntilUnixMs > nowUnixMs ? user.TopUpUntilUnixMs : 0);
        Time("firstResetAt", user.FirstResetUnixMs > nowUnixMs ? user.FirstResetUnixMs : 0);
        Number("usedBytes", balance.UsedBytes);
        Time("usedSince", Quota.PeriodAt(user, nowUnixMs));
        Number("resetDays", user.ResetDays);
        Number("resetDayOfMonth", user.ResetDayOfMonth);
        Text("previousUuid", user.LastId);
        Array.ForEach(CredentialFields, one => Text(one.PreviousField, user.LastCredentials[one.Protocol]));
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
            Array.ForEach(CredentialFields, one => user.Credentials.Add(one.Protocol, row.Exact(one.Field)));
            CredentialFields
                .Aggregate(ProtocolCredentials.None, (all, one) => all.With(one.Protocol, row.Exact(one.PreviousField)))
                .WriteAsLastTo(user.Record);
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
                    Plan = row.Exact("plan"),
                    TermMs = row.Signed("termMs"),
                    Devices = row.Amount("deviceLimit"),
                    QuotaBytes = row.Bytes("quotaBytes"),
                    TopUpBytes = row.Bytes("topUpBytes"),
                    TopUpUntilUnixMs = row.Time("topUpUntil"),
                    FirstResetUnixMs = row.Time("firstResetAt"),
                    UsedBytes = row.Bytes("usedBytes"),
                    CountedFromUnixMs = row.Time("usedSince"),
                    ResetDays = row.Amount("resetDays"),
                    ResetDayOfMonth = row.Amount("resetDayOfMonth"),
                    LastId = row.Exact("previousUuid"),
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
