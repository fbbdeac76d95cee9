using System.Text.Json;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>The users of Remnawave.</summary>
internal static class RemnawaveFile
{
    /// <summary>Reads a user of <c>/api/users</c>.</summary>
    public static PanelUser Read(JsonElement row, long nowUnixMs) => PanelUser.Read(row.Exact("username"), user =>
        {
            UserRecord record = user.Record;
            user.Credentials.Add("vless", row.Exact("vlessUuid"));
            user.Credentials.Add("trojan", row.Exact("trojanPassword"));
            user.Credentials.Add("shadowsocks", row.Exact("ssPassword"));
            user.SetToken(row.Exact("shortUuid").Trim());
            record.IsOff = row.Keyword("status") switch
            {
                "" or "active" or "limited" or "expired" => false,
                "disabled" => true,
                _ => throw row.Unreadable("status"),
            };

            // Older versions have the counters in the user itself.
            JsonElement traffic = row.Field("userTraffic") is { ValueKind: JsonValueKind.Object } nested ? nested : row;
            (record.QuotaBytes, record.UsedBytes) = (row.Bytes("trafficLimitBytes"), traffic.Bytes("usedTrafficBytes"));
            (record.ExpiresUnixMs, record.AddedUnixMs, user.SeenUnixMs) = (
                row.Time("expireAt"),
                row.Time("createdAt"),
                traffic.Time("onlineAt")
            );
            user.SetHardwareLimit(row.Amount("hwidDeviceLimit"));
            user.SetNote(
                row.Exact("description"),
                ("Telegram", row.Exact("telegramId")),
                ("email", row.Exact("email")),
                ("tag", row.Exact("tag"))
            );
            user.SetGroups(row.List("activeInternalSquads").Select(squad => squad.Exact("name")));
            user.Lose(row.Exact("externalSquadUuid").Length > 0, "the external squad");
            ReadReset(user, row, nowUnixMs);
        });

    private static void ReadReset(PanelUser user, JsonElement row, long nowUnixMs)
    {
        switch (row.Keyword("trafficLimitStrategy"))
        {
            case "day":
                user.ResetEvery(1, 0, nowUnixMs);
                break;
            case "week":
                user.ResetWeekly(DayOfWeek.Monday, nowUnixMs);
                break;
            case "month":
                user.ResetMonthly(1, nowUnixMs);
                break;
            case "month_rolling":
                user.ResetMonthly((uint)Timestamp.Of(user.Record.AddedUnixMs).Day, nowUnixMs);
                break;
            case not ("" or "no_reset"):
                throw row.Unreadable("trafficLimitStrategy");
        }
    }
}
