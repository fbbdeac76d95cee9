namespace Raft.Core.StateMachine;

/// <summary>
/// The exceptions of a typed command that other replicas might not get, and that therefore stop the node. The list must not grow: stored
/// logs hold commands that have failed with any other exception, and a node has to replay them.
/// </summary>
internal static class ProcessErrors
{
    public static bool Contains(Exception error) => DependsOnProcess(error) || (error.InnerException is { } cause && Contains(cause));

    private static bool DependsOnProcess(Exception error) =>
        error switch
        {
            EndOfStreamException => false,

            // Subclasses come from code that watches a real clock, such as a regular expression.
            TimeoutException => error.GetType() != typeof(TimeoutException),

            // Apply gets no token, so a canceled one belongs to a timer or to the host.
            OperationCanceledException canceled => canceled.CancellationToken.IsCancellationRequested,
            OutOfMemoryException or InsufficientExecutionStackException or IOException or ObjectDisposedException => true,
            TypeLoadException or TypeInitializationException or MemberAccessException or BadImageFormatException => true,
            _ => false,
        };
}
