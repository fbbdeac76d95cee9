using System.Runtime.CompilerServices;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Reports the <see cref="UnmanagedInbound"/>s of the stable VPN config. Thread-safe.</summary>
internal sealed class UnmanagedAccess : IStatusSource
{
    private static readonly ConditionalWeakTable<VpnDocument, UnmanagedInbound[]> Cache = [];

    /// <summary>Who of some removed users can still connect; <c>null</c> if none is known to.</summary>
    public static string? WarnOf(FleetData fleet, IReadOnlyList<FleetUser> removed) =>
        removed.Count == 0 ? null : string.Join(' ', In(fleet).Select(inbound => inbound.WarnOf(removed)).OfType<string>()).NullIfEmpty();

    /// <inheritdoc/>
    public NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) =>
        own.IsFresh && Advise(fleet, own).Select(advice => advice.Text.Text).ToArray() is [_, ..] notes
            ? status with
            {
                AccessNotes = notes,
            }
            : status;

    /// <summary>A fleet that has never had a user is not expected to manage any.</summary>
    public IEnumerable<Advice> Advise(FleetData fleet, NodeView own) =>
        from inbound in fleet.Users.NumbersGiven > 0 ? In(fleet) : []
        select new Advice("unmanaged-clients", inbound.Describe(fleet.Users, own.NowUnixMs));

    private static UnmanagedInbound[] In(FleetData fleet) => fleet.Vpn.Version == 0 ? [] : Cache.GetValue(fleet.Vpn, Read);

    private static UnmanagedInbound[] Read(VpnDocument config)
    {
        try
        {
            return UnmanagedInbound.In(OperatorDocument.Parse(config.Text, "the VPN config").ToJson());
        }
        catch (OperatorException)
        {
            // This server then runs no such config, which has a finding of its own.
            return [];
        }
    }
}
