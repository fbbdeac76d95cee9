namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Who may send a kind of command.</summary>
internal enum CommandSender
{
    /// <summary>Only the leader, and only in its own term: what it decided in an earlier term may be wrong by now.</summary>
    Leader,

    /// <summary>Any voter, in any term.</summary>
    Voter,

    /// <summary>Any voter, and exit nodes through a voter.</summary>
    AnyServer,
}
