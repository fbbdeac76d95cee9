using System.Text;
using System.Text.Json;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>The users of Remnawave.</summary>
internal static class RemnawaveFile
{
    private const string NoInbound = "no squad gives the user an inbound";

    /// <summary>Reads a user of <c>/api/users</c>.</summary>
    public static PanelUser ReadResponse(JsonElement row, long nowUnixMs) => PanelUser.Read(row.Exact("username"), user =>
        {
            Read(user, row, row.Field("userTraffic"), nowUnixMs);
            user.SetGroups(row.List("activeInternalSquads").Select(squad => squad.Exact("name")));
            if (row.Has("activeInternalSquads") && row.List("activeInternalSquads").Length == 0)
            {
                user.KeepOut(NoInbound);
            }
        });

    /// <summary>Reads the users of a database. A user has the inbounds of the user's squads.</summary>
    public static IEnumerable<PanelUser> ReadDatabase(PanelDatabase database, long nowUnixMs)
    {
        // The keys have changed between versions: from uuid to t_id, which became id.
        string key = database.Has("users", "t_id") ? "t_id" : "id";
        (string member, string memberKey) = database.Has("internal_squad_members", "user_uuid") ? ("user_uuid", "uuid") : ("user_id", key);
        Dictionary<string, PanelInbound[]> inbounds = [];
        return database
            .Rows("users")
            .Select(row => PanelUser.Read(row.Exact("username"), user =>
                {
                    Read(user, row, database.Row("user_traffic", key, row.Exact(key)), nowUnixMs);
                    string[] squads =
                    [
                        .. database
                            .Rows("internal_squad_members", member, row.Exact(memberKey))
                            .Select(link => link.Exact("internal_squad_uuid")),
                    ];
                    user.SetGroups(squads.Select(squad => database.Row("internal_squads", "uuid", squad).Exact("name")));
                    if (database.Has("internal_squad_inbounds"))
                    {
                        PanelInbound.Grant(
                            user,
                            [
                                .. squads.SelectMany(squad =>
                                    inbounds.GetValueOrDefault(squad) ?? (inbounds[squad] = InboundsOf(database, squad))
                                ),
                            ],
                            NoInbound
                        );
                    }

                    // The panel takes the password's bytes as the key.
                    if (user.Inbounds.Any(inbound => inbound.Is2022))
                    {
                        string key2022 = Convert.ToBase64String(Encoding.UTF8.GetBytes(row.Exact("ssPassword")));
                        user.Credentials.Add(ProtocolCredentials.Shadowsocks2022, key2022);
                    }
                }));
    }

    // Remnawave turns Vision on wherever it can, unless the inbound has a flow of its own.
    private static PanelInbound[] InboundsOf(PanelDatabase database, string squad) =>
        [
            .. from link in database.Rows("internal_squad_inbounds", "internal_squad_uuid", squad)
            let inbound = database.Row("config_profile_inbounds", "uuid", link.Exact("inbound_uuid"))
            where inbound.Has("type")
            let settings = inbound.Nested("raw_inbound").Field("settings")
            select new PanelInbound(
                inbound.Keyword("type"),
                settings.Has("flow") ? settings.Keyword("flow") : LinkSettings.Vision,
                settings.Keyword("method") is ['2', ..] cipher ? cipher : "chacha20-ietf-poly1305",
                PanelInbound.CarriesVision(inbound)
            )
            {
                Tag = inbound.Nested("raw_inbound").Exact("tag"),
            },
        ];

    private static void Read(PanelUser user, JsonElement row, JsonElement counters, long nowUnixMs)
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
        JsonElement traffic = counters.ValueKind == JsonValueKind.Object ? counters : row;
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
        user.Lose(row.Exact("externalSquadUuid").Length > 0, "the external squad");
        ReadReset(user, row, nowUnixMs);
    }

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
