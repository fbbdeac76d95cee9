using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>Finds the user of a signed subscription token. A token opens only a user of the panel that signed it.</summary>
internal static class PanelTokens
{
    private const int KeyIdLength = 12;
    private const int MaxNamesakes = 9;

    /// <summary>Identifies a signing key without revealing it.</summary>
    public static string KeyId(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..KeyIdLength];

    /// <summary>The secret that holds a key. Without an ID it is the one that the operator sets, with one key on each line.</summary>
    public static string SecretName(string keyId) => keyId.Length == 0 ? SecretNames.Marzban : $"panel-{keyId}";

    /// <summary>The names that a panel's user can have in the fleet: the original, then those for users of further panels.</summary>
    public static IEnumerable<string> LocalNames(string name) => Enumerable.Range(1, MaxNamesakes).Select(number => number == 1 ? name : $"{name}~{number}");

    /// <summary>Whether a text has the form of a token. Only a voter has the keys to check it.</summary>
    public static bool MayBe(string token, FleetUsers users) => users.HasSignedTokens && SignedToken.Parse(token) is not null;

    /// <summary>The token's user; <c>null</c> if it is forged, revoked or ambiguous.</summary>
    public static FleetUser? Find(FleetUsers users, string token, Func<string, string?> readSecret, long nowUnixMs)
    {
        if (!users.HasSignedTokens || SignedToken.Parse(token) is not { } signed)
        {
            return null;
        }

        string key = SignedSubscription.IndexKey(signed.UserId);
        IEnumerable<FleetUser> candidates = key.Length > 0
            ? users.OwnersOf(key).Where(user => user.PanelKey == key)
            : LocalNames(signed.Name).SelectMany(name => Named(users, name));
        FleetUser[] found = [.. candidates.Where(user => user.HasSignedTokens && user.HasPanelToken(nowUnixMs) && Admits(SignedSubscription.Parse(user.PanelToken)))];
        return found is [var only] ? only : null;

        bool Admits(SignedSubscription subscription) =>
            SignedToken.AreEqual(subscription.Sample, token)
            || (signed.Seconds >= subscription.SinceSeconds
                && (readSecret(SecretName(subscription.KeyId)) ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                    .Any(secret => signed.IsSignedBy(secret) && SignedToken.Parse(subscription.Sample)?.IsSignedBy(secret) != false));
    }

    // Marzban ignores case. PasarGuard, whose users have a PanelKey, does not.
    private static IEnumerable<FleetUser> Named(FleetUsers users, string name)
    {
        FleetUser[] similar = [.. users.Named(name).Union(users.OwnersOf(SignedSubscription.NameKey(name)))];
        return Array.FindAll(similar, user => SignedSubscription.NameOf(user) == name) is [_, ..] exact
            ? exact
            : similar.Where(user => user is { NeedsExactName: false, PanelKey: "" }
                && SignedSubscription.NameOf(user).Equals(name, StringComparison.OrdinalIgnoreCase));
    }
}
