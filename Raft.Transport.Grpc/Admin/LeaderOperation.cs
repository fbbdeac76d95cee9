using Raft.Core.Node;

namespace Raft.Transport.Grpc.Admin;

/// <summary>An admin request that only the leader can answer.</summary>
/// <param name="Method">Its HTTP method.</param>
/// <param name="Path">Its path after the prefix.</param>
/// <param name="RunAsync">Answers it on the leader. Throws <see cref="NotLeaderException"/> only if it has changed nothing.</param>
internal sealed record LeaderOperation(HttpMethod Method, string Path, Func<IRaft, byte[], CancellationToken, Task<AdminReply>> RunAsync);
