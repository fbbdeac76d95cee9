using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Providers.Chats;

/// <summary>Makes a chat out of what an operator wrote.</summary>
internal interface IChatReader
{
    /// <summary>The key of its section.</summary>
    string Key { get; }

    /// <summary>Reads its section.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    IChat Read(SettingsSection section);
}
