using System.Text;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Tells an operator for each server who reaches it, and who does not.</summary>
internal static class BanTable
{
    /// <summary>Some lines for each server.</summary>
    public static string Of(FleetData fleet, DateTimeOffset now)
    {
        var text = new StringBuilder();
        foreach (FleetNode node in fleet.Nodes.Values)
        {
            text.Append(node.Name).Append("  ").Append(node.Address).Append("  ").Append(Verdict(fleet.Bans.Of(node))).Append('\n');
            foreach ((string name, Observer observer) in fleet.Bans.Observers)
            {
                if (observer.Servers.GetValueOrDefault(node.Name) is ({ IsKnown: true } or { IsDismissed: true }) and var reach
                    && reach.Address == node.Address)
                {
                    text.Append("  ").Append(name).Append(" in ").Append(observer.Place).Append(": ").Append(Sight(reach, now))
                        .Append(observer.BlindSinceUnixMs > 0 ? ", before the outage\n" : "\n");
                }
            }
        }

        foreach ((string name, Observer observer) in fleet.Bans.Observers.Where(one => one.Value.BlindSinceUnixMs > 0))
        {
            text.Append(name).Append(" in ").Append(observer.Place).Append(" has reached nothing abroad since ")
                .Append(Words.Moment(observer.BlindSinceUnixMs, now.ToUnixTimeMilliseconds())).Append(", so its reports are ignored\n");
        }

        foreach ((string name, SourceStatus status) in fleet.Bans.Sources)
        {
            if (status.Error.Length > 0)
            {
                text.Append("Observer ").Append(name).Append(" has been failing since ")
                    .Append(Words.Moment(status.FailingSinceUnixMs, now.ToUnixTimeMilliseconds())).Append(": ").Append(status.Error)
                    .Append('\n');
            }

            if (status.Warning.Length > 0)
            {
                text.Append("Observer ").Append(name).Append(": ").Append(status.Warning).Append('\n');
            }
        }

        return text.ToString().TrimEnd();
    }

    private static string Verdict(Ban? ban) => ban switch
    {
        null => "not banned",
        { State: BanState.Held } => $"looks banned, {ban.Describe()}; stays in DNS: {ban.HeldBecause}",
        { IsConfirmed: true } => $"banned, {ban.Describe()}, confirmed by an operator",
        _ => $"banned, {ban.Describe()}; the cause is {Remedy.For(ban.Cause).Cause}",
    };

    private static string Sight(Reach reach, DateTimeOffset now) => reach switch
    {
        { IsDismissed: true } => "blocked, but dismissed by an operator",
        { BadRounds: 0 } => "reached",
        _ => $"{Ban.Word(reach.Class)} since {Words.Moment(reach.SinceUnixMs, now.ToUnixTimeMilliseconds())}{(reach.Evidence.Length > 0 ? $" ({reach.Evidence})" : "")}",
    };
}
