using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>Puts the secrets of the VPN config into a session's message. Earlier versions have a field for each of their two.</summary>
internal static class SessionSecrets
{
    public static void Write(SessionNews news, IReadOnlyDictionary<string, string> secrets, FleetData fleet)
    {
        if (RevisionInputs.IsEnabled(fleet))
        {
            news.Secrets.Add(secrets.ToDictionary());
        }
        else
        {
            news.DomainTls = secrets.GetValueOrDefault(SecretNames.DomainTls, "");
            news.RealityKey = secrets.GetValueOrDefault(SecretNames.RealityKey, "");
        }
    }

    public static IReadOnlyDictionary<string, string> Read(SessionNews news) =>
        news.Secrets.Count > 0
            ? news.Secrets
            : new Dictionary<string, string> { [SecretNames.DomainTls] = news.DomainTls, [SecretNames.RealityKey] = news.RealityKey };
}
