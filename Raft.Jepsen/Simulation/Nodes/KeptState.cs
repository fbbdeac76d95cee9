using Raft.Core.Groups;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>What must survive a restore or a recovery.</summary>
/// <param name="Groups">The groups by name.</param>
/// <param name="Commands">The least number of commands in each group that survives.</param>
internal sealed record KeptState(Dictionary<string, GroupId> Groups, Dictionary<GroupId, int> Commands);
