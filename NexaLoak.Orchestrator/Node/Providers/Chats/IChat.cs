namespace NexaLoak.Orchestrator.Providers.Chats;

/// <summary>A service by which people talk to the fleet, and the fleet to them.</summary>
internal interface IChat
{
    /// <summary>Its name, such as <c>telegram</c>.</summary>
    string Kind { get; }

    /// <summary>Tells something to those who want to hear of the fleet.</summary>
    /// <exception cref="ChatException">It can't.</exception>
    Task TellAsync(string text, CancellationToken cancellationToken);

    /// <summary>
    /// Answers whoever is on the operator's list, one after the other, until cancelled. What was not answered to its end comes again, here or at the next leader.
    /// </summary>
    /// <param name="place">The last message that was answered, as <paramref name="keepPlace"/> was told; empty for none.</param>
    /// <param name="answer">Makes the answer to a message; <c>null</c> to say nothing.</param>
    /// <param name="keepPlace">Remembers a place, for services that don't.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="ChatException">The service can't be used now.</exception>
    Task ListenAsync(string place, Func<ChatMessage, CancellationToken, Task<ChatAnswer?>> answer, Func<string, CancellationToken, Task> keepPlace, CancellationToken cancellationToken);
}
