using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>Makes one kind of sources out of what an operator wrote.</summary>
internal interface IReachSourceReader
{
    /// <summary>The key of an observer's section that tells this kind from the others.</summary>
    string Key { get; }

    /// <summary>Reads an observer's section.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    IReachSource Read(string name, SettingsSection section);
}
