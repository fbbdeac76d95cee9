using Raft.Core.Node;

namespace Raft.Core.Sessions;

/// <summary>
/// Sends an encoded command to any node, which passes it to <see cref="IRaft.ForwardAsync"/>, and returns the reply. It needs its own
/// timeout, and is called concurrently.
/// </summary>
/// <remarks>
/// The client retries after the exceptions of <see cref="IRaft.ForwardAsync"/>, except for a command that is too large or unsupported. It
/// treats I/O, socket and HTTP errors and timeouts as an unknown outcome, and retries too. Any other exception ends the call.
/// </remarks>
public delegate ValueTask<ReadOnlyMemory<byte>> CommandSender(ReadOnlyMemory<byte> command, CancellationToken cancellationToken);
