using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Providers.Chats;

/// <summary>A service by which people talk to the fleet, and the fleet to them.</summary>
internal interface IChat
{
    /// <summary>Its name, such as <c>telegram</c>.</summary>
    string Kind { get; }

    /// <summary>The scopes of each account that may send commands.</summary>
    IReadOnlyDictionary<string, Scopes> People { get; }

    /// <summary>Whether <see cref="TellAsync"/> sends to anybody.</summary>
    bool HasRecipients => true;

    /// <summary>Tells something to those who want to hear of the fleet.</summary>
    /// <param name="text">The text, of any length.</param>
    /// <param name="place">What <see cref="ListenAsync"/> last saved; empty for nothing.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="ChatException">At least one recipient did not get it.</exception>
    Task TellAsync(string text, string place, CancellationToken cancellationToken);

    /// <summary>
    /// Answers whoever is on the operator's list, one after the other, until cancelled. What was not answered to its end comes again, here or at the next leader.
    /// </summary>
    /// <param name="place">The chat's saved state: the last answered message, or the groups that have moved. Empty for none.</param>
    /// <param name="answer">Makes the answer to a message; <c>null</c> to say nothing.</param>
    /// <param name="keepPlace">Saves that state in the fleet, for the next leader.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="ChatException">The service can't be used now.</exception>
    Task ListenAsync(string place, Func<ChatMessage, CancellationToken, Task<ChatAnswer?>> answer, Func<string, CancellationToken, Task> keepPlace, CancellationToken cancellationToken);
}
