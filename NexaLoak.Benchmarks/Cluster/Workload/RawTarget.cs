namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>Writes commands of one size to a node's <see cref="KeyValueState"/>.</summary>
internal sealed class RawTarget : IWriteTarget
{
    private readonly IMeasuredNode _node;
    private readonly byte[] _filler;

    public RawTarget(IMeasuredNode node, int bytes)
    {
        (_node, _filler) = (node, new byte[bytes]);
        new Random(1).NextBytes(_filler);
    }

    public int Keys => KeyValueState.KeysFor(_filler.Length);

    /// <summary>A node without a state only sends the bytes.</summary>
    public ValueTask<bool> WriteAsync(Write write) =>
        _node.WriteAsync(_node.State is null ? _filler : KeyValueState.CreateCommand(write, _filler));

    public async Task<string?> ReadAsync(int key)
    {
        if (!await _node.ReadAsync())
        {
            throw new InvalidOperationException("The node cannot confirm that it leads, or its state is empty.");
        }

        return _node.State?.Find(key) is { } value ? Convert.ToHexString(value) : null;
    }

    public string ValueOf(Write write) => Convert.ToHexString(KeyValueState.CreateCommand(write, _filler));
}
