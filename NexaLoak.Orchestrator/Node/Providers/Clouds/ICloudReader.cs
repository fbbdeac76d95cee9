using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Providers.Clouds;

/// <summary>Makes one kind of providers out of what an operator wrote.</summary>
internal interface ICloudReader
{
    /// <summary>The key of a provider's section that tells this kind from the others.</summary>
    string Key { get; }

    /// <summary>Reads a provider's section.</summary>
    /// <param name="site">Whose it is.</param>
    /// <param name="section">What he wrote.</param>
    /// <exception cref="OperatorException">It can't be used.</exception>
    ICloud Read(CloudSite site, SettingsSection section);
}
