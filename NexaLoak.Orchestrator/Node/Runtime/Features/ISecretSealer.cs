using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Replicates commands that carry a sealed secret. Thread-safe.</summary>
internal interface ISecretSealer
{
    /// <summary>Seals a text and sends its command, again if the state key changes meanwhile.</summary>
    /// <param name="name">The secret's name.</param>
    /// <param name="text">Its value.</param>
    /// <param name="toCommand">Builds the command from the state key's number and the sealed value.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">The fleet refuses it.</exception>
    Task SendSealedAsync(string name, string text, Func<ulong, ByteString, Command> toCommand, CancellationToken cancellationToken);
}
