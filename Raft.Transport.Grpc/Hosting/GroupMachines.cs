using Raft.Core.Groups;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>How the node's groups get their state machines: see <see cref="RaftGroupSetup"/>.</summary>
internal sealed record GroupMachines(Func<GroupContext, object> Create, bool Sessions);
