using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>One more server that the fleet needs.</summary>
/// <param name="Id">Id of its order. The same need has the same one, whichever leader finds it.</param>
/// <param name="Cause">Why, for people.</param>
internal sealed record MachineNeed(string Id, string Cause)
{
    private const int IdDigits = 16;

    /// <summary>The server that it takes the place of; empty for none.</summary>
    public string Replaces { get; init; } = "";

    /// <summary>Whether that one leaves the fleet afterwards.</summary>
    public bool Removes { get; init; }

    /// <summary>The only country that will do; empty for any.</summary>
    public string Country { get; init; } = "";

    /// <summary>The order that failed before; <c>null</c> for the first try.</summary>
    public Machine? After { get; init; }

    /// <summary>An id that is the same for the same reasons.</summary>
    public static string IdOf(params ReadOnlySpan<string> reasons) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', reasons))))[..IdDigits];

    /// <summary>A derived ID that changes with each restore: a server younger than the backup may carry the earlier one.</summary>
    public static string IdInTerm(string id, ulong term) =>
        term < QuorumRecovery.TermGap ? id : IdOf(id, $"{term / QuorumRecovery.TermGap}");
}
