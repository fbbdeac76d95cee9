namespace Raft.Core.Sessions;

/// <summary>The cluster no longer has the session: it timed out, was evicted for other sessions, or was closed. Open a new one.</summary>
public sealed class SessionExpiredException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="session">The session.</param>
    /// <param name="outcomeUnknown">Whether an earlier attempt may have applied the command.</param>
    public SessionExpiredException(ulong session, bool outcomeUnknown)
        : base(outcomeUnknown
            ? $"Session {session} has expired; the command may have been applied before."
            : $"Session {session} has expired; the command was not applied.")
    {
        Session = session;
        OutcomeUnknown = outcomeUnknown;
    }

    /// <summary>The session.</summary>
    public ulong Session { get; }

    /// <summary>
    /// True if an earlier attempt got no response and may have applied the command; false if the command was certainly not applied.
    /// </summary>
    public bool OutcomeUnknown { get; }
}
