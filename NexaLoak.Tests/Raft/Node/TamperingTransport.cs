using Raft.Core.Consensus;
using Raft.Core.Transport;

namespace NexaLoak.Tests.Node;

/// <summary>Lets a test change each outgoing message, or lose it without a report.</summary>
internal sealed class TamperingTransport(IRaftTransport inner, Func<Message, Message?> tamper) : IRaftTransport
{
    public void Start(ITransportListener listener) => inner.Start(listener);

    public void Send(in Message message)
    {
        if (tamper(message) is { } passed)
        {
            inner.Send(passed);
        }
    }

    public ValueTask DisposeAsync() => inner.DisposeAsync();
}
