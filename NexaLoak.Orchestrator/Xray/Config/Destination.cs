using System.Globalization;
using System.Net;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>A fallback's <c>dest</c> or a REALITY <c>target</c>: a Unix socket, <c>HOST:PORT</c>, or a port of localhost.</summary>
internal sealed record Destination(string Text)
{
    public Listener Host => Listener.Parse(Text is ['/' or '@', ..] ? Text : Text[..Math.Max(0, Text.LastIndexOf(':'))]);

    /// <summary>0 if it has no valid one.</summary>
    public int Port => ushort.TryParse(PortText, CultureInfo.InvariantCulture, out ushort port) ? port : 0;

    private string PortText => Text[(Text.LastIndexOf(':') + 1)..];

    /// <summary>Whether an inbound listens there. Any spelling of localhost counts as the inbound's own address.</summary>
    public bool LeadsTo(Inbound inbound)
    {
        (Listener host, Listener listener) = (Host, inbound.Listener);
        bool isLocalhost = IPAddress.Loopback.Equals(host.OwnAddress) || IPAddress.IPv6Loopback.Equals(host.Address);

        // Before the placeholders are filled in, only the texts can be compared.
        return listener.IsSocket
            ? host == listener
            : (isLocalhost || host == listener) && (inbound.HasPort(Port) || (PortText.Length > 0 && PortText == inbound.PortText));
    }
}
