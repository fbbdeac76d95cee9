namespace NexaLoak.Orchestrator.Api.Operator;

/// <summary>What a command does about something that is valid, but probably a mistake.</summary>
/// <param name="Asks">Whether it asks a person, and so needs the warning before anything changes.</param>
/// <param name="HandleAsync">Shows a warning. It throws an <see cref="OperatorException"/> if the person declines.</param>
internal sealed record WarningHandler(bool Asks, Func<string, CancellationToken, Task> HandleAsync);
