namespace NexaLoak.Orchestrator.Providers.Chats;

/// <summary>A file for a chat.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Caption">The text below it.</param>
/// <param name="Blocks">Its content, in consecutive blocks.</param>
internal sealed record ChatFile(string Name, string Caption, IReadOnlyList<byte[]> Blocks);
