using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Simulation.Fleet;

namespace NexaLoak.Tests.Simulation.Blocks;

/// <summary>Adds up the time in which users load pages. Every hour of every app is counted.</summary>
internal sealed class BlockScore
{
    public const string Blocked = "during any block";
    public const string Repairable = "during any observable block but a freeze of all servers";
    public const string Unblocked = "without a block";

    private readonly SortedDictionary<string, (double Online, double Hours)> _rows = new(StringComparer.Ordinal);

    public double this[string row] => _rows[row].Online / _rows[row].Hours;

    /// <summary>Counts a period of one app. A shutdown has its own row, whatever else is blocked meanwhile.</summary>
    public void Add(IReadOnlyList<Block> blocks, bool hasProbes, TimeSpan online, TimeSpan length)
    {
        BlockKind[] kinds = [.. blocks.Where(block => block.Cause != BlockCause.None).Select(block => block.Kind).Distinct().Order()];
        string[] rows = kinds switch
        {
            [] => [Unblocked],
            [BlockKind.Shutdown, ..] => [nameof(BlockKind.Shutdown)],
            _ when blocks.Any(block => block is { Kind: BlockKind.FreezeAll, FreezesUdp: true }) => [Blocked, "FreezeAll with UDP"],
            [.., BlockKind.FreezeAll] => [Blocked, nameof(BlockKind.FreezeAll)],
            _ when !hasProbes || blocks.Any(block => block.Cause == BlockCause.None) => [Blocked, "where probes are missing, fail or lie"],
            [var only] => [Blocked, Repairable, only.ToString()],
            _ => [Blocked, Repairable, "several at once"],
        };
        foreach (string row in rows)
        {
            (double before, double hours) = _rows.GetValueOrDefault(row);
            _rows[row] = (before + online.TotalHours, hours + length.TotalHours);
        }
    }

    public override string ToString() =>
        string.Join(
            '\n',
            _rows.Select(row => FormattableString.Invariant($"{row.Key}: {this[row.Key]:P1} of {row.Value.Hours:0} app hours"))
        );
}
