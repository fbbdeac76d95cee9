using System.Net;

namespace NexaLoak.Orchestrator.Features;

/// <summary>One connection of a user, as the kernel sees it.</summary>
/// <param name="Remote">The user's end. It never leaves this server.</param>
internal readonly record struct TcpConnection(IPEndPoint Remote)
{
    // A censor that freezes connections lets less through. A phone that has lost its signal looks the same, so a single one says nothing.
    private const ulong Much = 65_536;
    private const int PatientBackoff = 2;
    private const uint LongSilenceMs = 3_000;
    private const ulong HandshakeBytes = 10_000;

    /// <summary>Whether the user's first packet has come, and the server's answer is not confirmed.</summary>
    public bool IsHalfOpen { get; init; }

    /// <summary>Identifies the socket; 0 while it is half open.</summary>
    public ulong Inode { get; init; }

    /// <summary>How many times in a row the waiting time for a confirmation has been doubled.</summary>
    public byte Backoff { get; init; }

    /// <summary>Packets that wait for a confirmation.</summary>
    public uint Unconfirmed { get; init; }

    /// <summary>Milliseconds since anything was heard.</summary>
    public uint SilentMs { get; init; }

    /// <summary>Bytes that the user has confirmed.</summary>
    public ulong Confirmed { get; init; }

    /// <summary>Bytes that the engine has written, and the user has not confirmed yet.</summary>
    public uint Queued { get; init; }

    /// <summary>Whether it stopped in the middle of its first few packets.</summary>
    public bool IsStalled => !IsHalfOpen && Backoff >= PatientBackoff && Unconfirmed > 0 && SilentMs >= LongSilenceMs && Confirmed < Much;

    /// <summary>Whether it is stuck in its first transfer. Unlike <see cref="IsStalled"/>, this justifies only a test.</summary>
    public bool LooksFrozen => Backoff >= PatientBackoff && Unconfirmed > 0 && Confirmed < Much && Confirmed + Queued > HandshakeBytes;

    /// <summary>Whether it has carried more than any censor lets pass that freezes connections.</summary>
    public bool IsGood => Confirmed >= Much;
}
