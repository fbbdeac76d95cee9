namespace NexaLoak.Orchestrator.Providers.Dns;

/// <summary>The names that the DNS provider can be asked about.</summary>
internal interface IServiceDomains
{
    /// <summary>The name that this node is configured with.</summary>
    IServiceDomain Main { get; }

    /// <summary>Any name. Nothing is sent before the first call to it.</summary>
    IServiceDomain Find(string name);

    /// <summary>Any name that leads through the provider's own network.</summary>
    IServiceDomain FindProxied(string name);
}
