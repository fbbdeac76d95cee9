using System.Globalization;
using System.Runtime.CompilerServices;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>What the fleet knows about the links that imported users hold.</summary>
internal sealed class ImportedLinks(FleetData fleet)
{
    private static readonly ConditionalWeakTable<object, Dictionary<ulong, string>> Indexes = [];

    private Dictionary<ulong, string> Keys => field ??= Indexes.GetValue(fleet.ImportBaselines, _ => Index());

    /// <summary>A text that is the same for users with the same links; empty for a user who holds no link of a panel.</summary>
    public string KeyOf(FleetUser user) => user.LastId.Length > 0 ? "" : Keys.GetValueOrDefault(user.Number, "");

    /// <summary>Those of a user's links that the panel's file described.</summary>
    public PanelLinkRecord[] Of(FleetUser user) =>
        [
            .. KeyOf(user)
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(id => fleet.PanelLinks.GetValueOrDefault(uint.Parse(id, CultureInfo.InvariantCulture)))
                .OfType<PanelLinkRecord>(),
        ];

    /// <summary>Whether an app of the user has fetched the fleet's own links.</summary>
    public bool HasFetched(FleetUser user) => fleet.Traffic.Users.GetValueOrDefault(user.Number) is { FetchedUnixMs: > 0 };

    /// <summary>Whether the user has done that, or has connected to the fleet.</summary>
    public bool HasArrived(FleetUser user) =>
        HasFetched(user) || fleet.Traffic.Users.GetValueOrDefault(user.Number) is { Latest.Shares.IsEmpty: false };

    private Dictionary<ulong, string> Index()
    {
        Dictionary<ulong, string> keys = [];
        Dictionary<string, string> shared = [];
        foreach (ImportBaseline baseline in fleet.ImportBaselines.Values.Where(baseline => !baseline.Links.IsEmpty))
        {
            string key = string.Join(' ', baseline.Links);
            keys[baseline.User] = shared.TryAdd(key, key) ? key : shared[key];
        }

        return keys;
    }
}
