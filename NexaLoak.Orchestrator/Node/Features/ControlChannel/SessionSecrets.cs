using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>Puts the secrets of the VPN config into a session's message. Earlier versions have a field for each of their two.</summary>
internal static class SessionSecrets
{
    public static void Write(SessionNews news, IReadOnlyDictionary<string, string> secrets)
    {
        // An exit node with an earlier version may join at any time, also after an upgrade is finished.
        news.DomainTls = secrets.GetValueOrDefault(SecretNames.DomainTls, "");
        news.RealityKey = secrets.GetValueOrDefault(SecretNames.RealityKey, "");
        if (secrets.Keys.Any(name => name is not (SecretNames.DomainTls or SecretNames.RealityKey)))
        {
            news.Secrets.Add(secrets.ToDictionary());
        }
    }

    public static IReadOnlyDictionary<string, string> Read(SessionNews news) =>
        news.Secrets.Count > 0
            ? news.Secrets
            : new Dictionary<string, string> { [SecretNames.DomainTls] = news.DomainTls, [SecretNames.RealityKey] = news.RealityKey };
}
