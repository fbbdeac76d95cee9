using System.Text.Json;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>Combines the terms that 3x-ui has in a client, in its counters and in its inbounds.</summary>
internal static class XuiUser
{
    /// <summary>The columns of an inbound that affect its clients.</summary>
    public static readonly string[] InboundFields =
    [
        "protocol",
        "enable",
        "expiryTime",
        "total",
        "up",
        "down",
        "trafficReset",
        "trafficResetDay",
    ];

    /// <summary>Fills in a user.</summary>
    public static void Read(PanelUser user, XuiEntry[] entries, JsonElement traffic, long nowUnixMs)
    {
        XuiEntry[] open = Array.FindAll(entries, entry => entry.IsAttached && entry.Inbound.Flag("enable") != false);
        entries = open.Length > 0 ? open : entries;
        JsonElement client = entries.Length > 0 ? entries[0].Client : throw new FormatException("the name is malformed");
        foreach (XuiEntry entry in entries)
        {
            foreach (string protocol in entry.Protocols)
            {
                user.Credentials.Add(protocol, entry.Credential(protocol));
            }

            if (Shadowsocks2022.Normalize(entry.Credential("shadowsocks"), entry.Inbound.Keyword("method")) is { } key)
            {
                user.Credentials.Add(ProtocolCredentials.Shadowsocks2022, key);
            }

            user.Lose(entry.Client.Exact("subId") is { Length: > 0 } token && token != client.Exact("subId"), "a second subscription URL");
        }

        // A negative time is a duration from the first use. The counters have the date once that has come.
        UserRecord record = user.Record;
        long expires = client.Signed("expiryTime");
        record.ExpiresUnixMs =
            expires >= 0 ? client.Time("expiryTime")
            : traffic.Signed("expiryTime") > 0 ? traffic.Time("expiryTime")
            : 0;
        record.HoldMs = record.ExpiresUnixMs == 0 ? Math.Min(-expires, UserCommands.LongestHoldMs) : 0;

        // Despite its name, totalGB is in bytes.
        (record.QuotaBytes, record.UsedBytes) = (client.Bytes("totalGB"), traffic.Bytes("up") + traffic.Bytes("down"));
        (record.AddedUnixMs, user.SeenUnixMs, record.Devices) = (
            client.Time("created_at"),
            traffic.Time("last_online"),
            client.Amount("limitIp")
        );
        user.SetNote(client.Exact("comment"), ("Telegram", client.Exact("tgId")));
        user.SetToken(client.Exact("subId").Trim());

        // The panel itself disables a client who has run out, and enables the client again at the next reset or renewal.
        bool hasRunOut =
            (record.QuotaBytes > 0 && record.UsedBytes >= record.QuotaBytes)
            || (record.ExpiresUnixMs > 0 && record.ExpiresUnixMs <= nowUnixMs);
        record.IsOff = traffic.Flag("enable") == false ? !hasRunOut : entries.All(entry => entry.Client.Flag("enable") == false);
        if (open.Length == 0)
        {
            user.KeepOut("the client has no enabled inbound");
        }

        // The links of a disabled inbound work again when the operator enables the user.
        PanelInbound.Grant(
            user,
            [.. entries.Where(entry => entry.IsAttached).SelectMany(entry => entry.Links)],
            "the client has no inbound"
        );
        JsonElement[] inbounds = Array.ConvertAll(entries, entry => entry.Inbound);
        ReadReset(user, client, inbounds, nowUnixMs);
        ReadRenewal(user, client, nowUnixMs);
        ReadInboundLimits(user, inbounds);
    }

    private static void ReadReset(PanelUser user, JsonElement client, JsonElement[] inbounds, long nowUnixMs)
    {
        (string Period, uint Day)[] schedules =
        [
            .. inbounds
                .Select(inbound => (Period: inbound.Keyword("trafficReset"), Day: inbound.Amount("trafficResetDay")))
                .Prepend((Period: client.Keyword("trafficReset"), Day: client.Amount("trafficResetDay")))
                .Where(schedule => schedule.Period is not ("" or "never"))
                .Distinct(),
        ];
        user.Lose(schedules.Length > 1, "a second reset schedule");
        switch (schedules.FirstOrDefault())
        {
            case ("hourly" or "daily", _):
                user.ResetEvery(1, 0, nowUnixMs);
                user.Lose(schedules[0].Period == "hourly", "the hourly reset, which becomes daily");
                break;
            case ("weekly", _):
                user.ResetWeekly(DayOfWeek.Sunday, nowUnixMs);
                break;
            case ("monthly", var day):
                user.ResetMonthly(day, nowUnixMs);
                break;
            case (not null, _):
                user.Lose(true, "an unknown reset schedule");
                break;
        }
    }

    // A renewal moves the expiry and resets the usage. Without an end, that equals a periodic reset and no expiry.
    private static void ReadRenewal(PanelUser user, JsonElement client, long nowUnixMs)
    {
        UserRecord record = user.Record;
        (uint days, uint day) = (Math.Min(client.Amount("reset"), UserCommands.MostResetDays), client.Amount("resetDay"));
        if (days == 0 && day == 0)
        {
            return;
        }

        if (record.ResetDays > 0 || record.ResetDayOfMonth > 0)
        {
            user.Lose(true, "a second reset schedule");
        }
        else if (day > 0)
        {
            user.ResetMonthly(day, nowUnixMs);
        }
        else
        {
            user.ResetEvery(days, record.ExpiresUnixMs > 0 ? record.ExpiresUnixMs : nowUnixMs, nowUnixMs);
        }

        if (record.HoldMs > 0 || client.Amount("resetMax") > 0)
        {
            user.Lose(true, "the automatic renewal: extend the user instead");
        }
        else if (record.ExpiresUnixMs > 0)
        {
            (record.UsedBytes, record.ExpiresUnixMs) = (record.ExpiresUnixMs <= nowUnixMs ? 0 : record.UsedBytes, 0);
            user.Notes.Add("the automatic renewal becomes a periodic reset without an expiry");
        }
    }

    private static void ReadInboundLimits(PanelUser user, JsonElement[] inbounds)
    {
        UserRecord record = user.Record;
        long[] ends = Array.ConvertAll(inbounds, inbound => inbound.Signed("expiryTime") > 0 ? inbound.Time("expiryTime") : 0);
        user.Lose(ends.Min() != ends.Max() || (ends[0] > 0 && record.HoldMs > 0), "the expiry of an inbound");
        if (ends.Min() > 0 && record.HoldMs == 0)
        {
            record.ExpiresUnixMs = record.ExpiresUnixMs > 0 ? Math.Min(record.ExpiresUnixMs, ends.Max()) : ends.Max();
        }

        bool isAlone = inbounds is [var only] && only.Amount("clients") == 1;
        user.Lose(!isAlone && inbounds.Any(inbound => inbound.Bytes("total") > 0), "the quota that an inbound's clients share");
        if (inbounds is [var own] && own.Bytes("total") is > 0 and var total && (record.QuotaBytes == 0 || total < record.QuotaBytes))
        {
            (record.QuotaBytes, record.UsedBytes) = (total, Math.Max(record.UsedBytes, isAlone ? own.Bytes("up") + own.Bytes("down") : 0));
        }
    }
}
