namespace Raft.Transport.Grpc.Admin;

/// <summary>An admin request fails with this HTTP status. The message has the cause and the remedy.</summary>
internal sealed class AdminException(int status, string message, Exception? innerException = null) : Exception(message, innerException)
{
    public int Status => status;
}
