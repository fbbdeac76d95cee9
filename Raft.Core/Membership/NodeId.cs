using System.Globalization;

namespace Raft.Core.Membership;

/// <summary>
/// Identity of one member of a cluster. A removed node may be added again under it, and one that lost its disk may rejoin.
/// </summary>
/// <param name="Value">1 to <see cref="ulong.MaxValue"/>; 0 is <see cref="None"/>.</param>
public readonly record struct NodeId(ulong Value) : IComparable<NodeId>
{
    /// <summary>No node: nobody was voted for, or no leader is known.</summary>
    public static NodeId None => default;

    /// <summary>True for <see cref="None"/>.</summary>
    public bool IsNone => Value == 0;

    /// <inheritdoc/>
    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Orders by <see cref="Value"/>.</summary>
    public static bool operator <(NodeId left, NodeId right) => left.Value < right.Value;

    /// <summary>Orders by <see cref="Value"/>.</summary>
    public static bool operator >(NodeId left, NodeId right) => left.Value > right.Value;

    /// <summary>Orders by <see cref="Value"/>.</summary>
    public static bool operator <=(NodeId left, NodeId right) => left.Value <= right.Value;

    /// <summary>Orders by <see cref="Value"/>.</summary>
    public static bool operator >=(NodeId left, NodeId right) => left.Value >= right.Value;
}
