using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>
/// An operator's decisions in a restored fleet whose upgrade is not finished, where the log cannot carry their own commands. Each is
/// stored as a closed region that no provider has, which earlier versions replicate and never act on. <c>clouds resume</c> clears them
/// all at once, which is safe: deletions are then paused again.
/// </summary>
internal static class InterimDecisions
{
    private const string Prefix = "decision/_";
    private const long Year3000UnixMs = 32_503_680_000_000;

    // Leaves room for the providers that are really closed.
    private const int MaxCount = 70;

    /// <summary>Whether a key of <see cref="FleetMachines.Closed"/> is a decision.</summary>
    public static bool IsDecision(string place) => place.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Whether another decision on a server can be stored.</summary>
    public static bool HasRoom(FleetData fleet) => fleet.Machines.Closed.Count < MaxCount;

    /// <summary>Stands in for <see cref="AllowDeletions"/>.</summary>
    public static Command Allow(ulong term) => Store(RestoreOf(term), "Allow deletions");

    /// <summary>Stands in for <see cref="DecideServer"/>.</summary>
    public static Command Decide(UnknownServer server, ServerDecision decision) => Store(server.Key, $"{decision} {server.Handle}");

    /// <summary>Stands in for the key that <see cref="ForgetMember"/> records.</summary>
    public static Command Remove(ByteString key) => Store(key.ToBase64(), "Remove a member");

    /// <summary>Whether deletions were allowed after the restore that preceded a term.</summary>
    public static bool IsAllowed(FleetData fleet, ulong term) => fleet.Machines.Closed.ContainsKey(PlaceOf(RestoreOf(term)));

    /// <summary>Whether the member with this key was removed.</summary>
    public static bool IsRemoved(FleetData fleet, ByteString key) => fleet.Machines.Closed.ContainsKey(PlaceOf(key.ToBase64()));

    /// <summary>The decision on the server with this <see cref="UnknownServer.Key"/>; <c>null</c> for none.</summary>
    public static ServerDecision? On(FleetData fleet, string key) =>
        fleet.Machines.Closed.GetValueOrDefault(PlaceOf(key)) is { } entry ? Parse(entry).Decision : null;

    /// <summary>For display, the decision on the server with this <see cref="UnknownServer.Handle"/>.</summary>
    public static ServerDecision ShownFor(FleetData fleet, string handle) =>
        All(fleet).FirstOrDefault(one => one.Handle == handle).Decision;

    /// <summary>Whether any server is kept.</summary>
    public static bool KeepsAny(FleetData fleet) => All(fleet).Any(one => one.Decision == ServerDecision.Keep);

    /// <summary>The keys in <see cref="FleetMachines.Closed"/> of the decisions to delete a server.</summary>
    public static IEnumerable<string> PendingDeletions(FleetData fleet) =>
        from entry in fleet.Machines.Closed
        where IsDecision(entry.Key) && Parse(entry.Value).Decision == ServerDecision.Delete
        select entry.Key;

    /// <summary>The state without the decision on a server.</summary>
    public static FleetData Without(FleetData fleet, string key) =>
        fleet with { Machines = fleet.Machines with { Closed = fleet.Machines.Closed.Remove(PlaceOf(key)) } };

    private static IEnumerable<(ServerDecision Decision, string Handle)> All(FleetData fleet) =>
        fleet.Machines.Closed.Where(entry => IsDecision(entry.Key)).Select(entry => Parse(entry.Value));

    private static (ServerDecision Decision, string Handle) Parse(ClosedCloud entry) => entry.Reason.Split(' ', 2) switch
    {
        [nameof(ServerDecision.Keep), var handle] => (ServerDecision.Keep, handle),
        [nameof(ServerDecision.Delete), var handle] => (ServerDecision.Delete, handle),
        _ => (ServerDecision.None, ""),
    };

    private static string RestoreOf(ulong term) => $"restore {term / QuorumRecovery.TermGap}";

    private static string PlaceOf(string subject) =>
        Prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(subject)).AsSpan(0, 12));

    private static Command Store(string subject, string text) =>
        new() { CloseCloud = new CloseCloud { Place = PlaceOf(subject), UntilUnixMs = Year3000UnixMs, Reason = text } };
}
