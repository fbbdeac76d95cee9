using System.Globalization;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>The fleet's metrics as chat messages.</summary>
internal static class ChatReports
{
    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    /// <summary>Online users and traffic.</summary>
    public static string Traffic(FleetTraffic traffic, long nowUnixMs)
    {
        var figures = Figures.Of(traffic, nowUnixMs);
        return $"{Plural.Of(figures.Online, "user")} online\n24 hours: {ByteSize.Describe(figures.Day)}\n"
            + $"7 days: {ByteSize.Describe(figures.Week)}\n30 days: {ByteSize.Describe(figures.Month)}";
    }

    /// <summary>How many users have lapsed or soon will, with the commands that list them. It names nobody.</summary>
    public static string Attention(FleetData fleet, long nowUnixMs) =>
        UserAttention.Describe(
            UserAttention.Of(fleet, nowUnixMs),
            "users state=expired",
            "users state=quota_exceeded",
            $"users state=active expiring={UserAttention.ExpiringDays}",
            "users low=yes"
        )
            is [_, ..] lines
            ? string.Join('\n', ["Users who need attention:", .. lines])
            : "No user has lapsed, or is about to.";

    /// <summary>Raft's state, each server's response time and load, users, traffic, crashes and bans.</summary>
    public static string Metrics(NodeStatus status, FleetTraffic traffic, long nowUnixMs)
    {
        string[] lines =
        [
            string.Create(Culture, $"Leader {status.Leader ?? "unknown"}, term {status.Term}, commit index {status.CommitIndex}"),
            .. (status.Servers ?? []).Select(Describe),
            Traffic(traffic, nowUnixMs),
            string.Create(Culture, $"Crashes in 30 days: {Figures.Count(traffic.Crashes, nowUnixMs)}"),
            string.Create(Culture, $"Bans in 30 days: {Figures.Count(traffic.Bans, nowUnixMs)}"),
        ];
        return string.Join('\n', lines);
    }

    private static string Describe(ServerStatus server) =>
        $"{server.Id} {server.State}: response time {Format(server.ResponseMs, "0 ms")}, "
        + $"CPU {Format(server.Processor, "0 %")}, memory {Format(server.Memory, "0 %")}"
        + (server.LogIndex is null ? "" : $", term {Format(server.Term, "0")}, log index {Format(server.LogIndex, "0")}");

    private static string Format(double? value, string format) => value?.ToString(format, Culture) ?? "unknown";
}
