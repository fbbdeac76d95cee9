using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record TrafficResponse(
    TrafficTotals Totals,
    [property: Description("Server crashes in the last 30 days.")] ulong Crashes,
    [property: Description("Server bans in the last 30 days.")] ulong Bans,
    IReadOnlyList<ServerTrafficHistory> Servers
);

internal sealed record TrafficTotals(int OnlineUsers, ulong LastDayBytes, ulong LastWeekBytes, ulong Last30DaysBytes);

internal sealed record ServerTrafficHistory(
    [property: Description("Null for the sum of all removed servers.")] string? Server,
    TrafficTotals Totals,
    [property: Description("Traffic from users.")] TrafficSeries HourlyUpload,
    [property: Description("Traffic to users.")] TrafficSeries HourlyDownload
);

internal sealed record TrafficByServer(
    [property: Description("When the count began. Null if there is no traffic.")] DateTimeOffset? Since,
    [property: Description("The busiest first.")] IReadOnlyList<ServerBytes> Servers
);

internal sealed record ServerBytes(
    [property: Description("Null for the sum of all removed servers.")] string? Server,
    [property: Description("The users' upload plus download.")] ulong Bytes
);

internal sealed record UserTrafficResponse(string Name, TrafficSeries Daily);

internal sealed record TrafficSeries(
    [property: Description("When the newest interval began. Null if there is none.")] DateTimeOffset? NewestAt,
    [property: Description("Bytes per interval, the newest first.")] IReadOnlyList<ulong> Bytes
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(TrafficResponse))]
[JsonSerializable(typeof(TrafficByServer))]
[JsonSerializable(typeof(Page<UserTrafficResponse>))]
internal sealed partial class TrafficJson : JsonSerializerContext;
