using System.Net;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Where an inbound listens, without the port. All spellings of an address are equal.</summary>
/// <param name="Text">The address, the Unix socket, or a text that is neither, such as a placeholder.</param>
/// <param name="Address">The IP address, if it is one.</param>
internal readonly record struct Listener(string Text, IPAddress? Address)
{
    public bool IsSocket => Text is ['/' or '@', ..];

    /// <summary>Whether it listens on all addresses. The engines take 0.0.0.0 to include IPv6.</summary>
    public bool IsAny => IPAddress.Any.Equals(Address);

    /// <summary>Whether only programs on the same machine can connect.</summary>
    public bool IsLocal => IsSocket || (Address is not null && IPAddress.IsLoopback(Address));

    /// <summary>The address at which its own machine connects to it.</summary>
    public IPAddress? OwnAddress => IsAny ? IPAddress.Loopback : Address;

    /// <summary>Reads the value of <c>listen</c>. A socket's file may be followed by its permissions.</summary>
    public static Listener Parse(string? listen)
    {
        string text = (listen is ['[', .. var inner, ']'] ? inner : listen ?? "").Trim();
        IPAddress? address =
            text.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? IPAddress.Loopback
            : !IPAddress.TryParse(text.NullIfEmpty() ?? "::", out IPAddress? parsed) ? null
            : parsed.Equals(IPAddress.IPv6Any) ? IPAddress.Any
            : parsed.IsIPv4MappedToIPv6 ? parsed.MapToIPv4()
            : parsed;
        return new Listener(address?.ToString() ?? (text is ['/', ..] ? text.Split(',')[0] : text), address);
    }

    /// <summary>Whether clients can connect at a server's address, which is a loopback address in a demo and behind a relay.</summary>
    public bool IsOpenAt(string address) => !IsLocal || this == Parse(address);
}
