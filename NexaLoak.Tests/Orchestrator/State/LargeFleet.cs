using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>A fleet of many healthy servers, of which the first five vote.</summary>
internal static class LargeFleet
{
    private const int Voters = 5;

    public static FleetData Of(int count) => FleetData.Empty with
    {
        Nodes = FleetData.Empty.Nodes.AddRange(Enumerable.Range(1, count).Select(number => KeyValuePair.Create(Name(number), new FleetNode
        {
            Name = Name(number),
            RaftId = (ulong)number,
            Address = string.Create(CultureInfo.InvariantCulture, $"10.0.{number / 200}.{(number % 200) + 1}"),
            ServicePort = 443,
            ApiAddress = "",
            RegisteredUnixMs = 0,
            Health = NodeHealth.Healthy,
            Control = ControlState.Reachable,
        }))),
        Membership = FleetMembership.None with { Voters = [.. Enumerable.Range(1, Math.Min(count, Voters)).Select(number => (ulong)number)] },
    };

    public static string Name(int number) => string.Create(CultureInfo.InvariantCulture, $"n{number}");
}
