namespace Raft.Core.Node;

// A witness applies no commands, so it serves no reads.
public sealed partial class RaftNode
{
    /// <summary>Stays set after the witness is removed.</summary>
    private volatile bool _isWitness;
    private Func<Exception>? _refuseAsWitness;

    /// <summary>A new node may have taken reads before it learned that it is a witness.</summary>
    private void FollowWitnessRole()
    {
        _isWitness = _isWitness || _core.Configuration.IsWitness(Id);
        if (_isWitness)
        {
            _reads.FailAll(_refuseAsWitness ??= RefuseAsWitness);
        }
    }

    private NotLeaderException RefuseAsWitness() =>
        new(_view.Leader, $"Node {Id} is a witness, which has no state to read. Ask another node.");
}
