using Raft.Core.StateMachine;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>The node's asynchronous state machine, with its sessions if it has them.</summary>
internal sealed record AsyncMachine(IAsyncStateMachine Value);
