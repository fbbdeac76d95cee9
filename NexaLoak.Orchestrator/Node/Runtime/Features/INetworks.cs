using System.Net;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Tells which network an address belongs to. Thread-safe.</summary>
internal interface INetworks
{
    /// <summary>The network of an address, and its country; that is empty where it is not known.</summary>
    (string Network, string Country) Find(IPAddress address);
}
