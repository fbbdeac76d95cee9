using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>A group of a user's fields that an update takes or leaves as a whole.</summary>
/// <param name="Name">Its name in the report.</param>
/// <param name="Value">The text by which it is compared.</param>
/// <param name="Copy">Copies it from the first record to the second.</param>
internal sealed record ImportSetting(string Name, Func<UserRecord, string> Value, Action<UserRecord, UserRecord> Copy)
{
    /// <summary>The index of the credentials in <see cref="All"/>.</summary>
    public const int Credentials = 0;

    /// <summary>The index of the panel's subscription URL in <see cref="All"/>.</summary>
    public const int Subscription = 1;

    /// <summary>The index of the flow and cipher in <see cref="All"/>.</summary>
    public const int LinkSettings = 10;

    /// <summary>All settings. Stored baselines depend on their order and on their values' form.</summary>
    public static readonly ImportSetting[] All =
    [
        new("credentials", user => ProtocolCredentials.Of(user).TextWith(user.Id), CopyCredentials),
        new("subscription URL", SubscriptionOf, (from, to) => to.PanelToken = from.PanelToken),
        new(
            "expiry",
            user => $"{user.ExpiresUnixMs} {user.HoldMs}",
            (from, to) => (to.ExpiresUnixMs, to.HoldMs) = (from.ExpiresUnixMs, from.HoldMs)
        ),
        new("disabled state", user => user.IsOff ? "off" : "", (from, to) => to.IsOff = from.IsOff),
        new("quota", user => $"{user.QuotaBytes}", (from, to) => to.QuotaBytes = from.QuotaBytes),
        new(
            "reset schedule",
            user => $"{user.ResetDays} {user.ResetDayOfMonth}",
            (from, to) => (to.ResetDays, to.ResetDayOfMonth) = (from.ResetDays, from.ResetDayOfMonth)
        ),
        new(
            "usage",
            user => $"{user.UsedBytes}",
            (from, to) =>
                (to.UsedBytes, to.CountedFromUnixMs) = (
                    from.UsedBytes,
                    from.CountedFromUnixMs > 0 ? from.CountedFromUnixMs : to.CountedFromUnixMs
                )
        ),
        new("device limit", user => $"{user.Devices}", (from, to) => to.Devices = from.Devices),
        new("groups", user => user.Groups, (from, to) => to.Groups = from.Groups),
        new("note", user => user.Note, (from, to) => to.Note = from.Note),
        new("link settings", user => user.LinkSettings, (from, to) => to.LinkSettings = from.LinkSettings),
        new(
            "top-up",
            user => $"{user.TopUpBytes} {user.FirstResetUnixMs}",
            (from, to) =>
                (to.TopUpBytes, to.TopUpUntilUnixMs, to.FirstResetUnixMs) = (from.TopUpBytes, from.TopUpUntilUnixMs, from.FirstResetUnixMs)
        ),
        new("plan", user => $"{user.TermMs} {user.Plan}", (from, to) => (to.Plan, to.TermMs) = (from.Plan, from.TermMs)),
    ];

    private readonly string _unset = Value(new UserRecord());

    /// <summary>Whether a user has no value for it.</summary>
    public bool IsUnset(UserRecord user) => Value(user) == _unset;

    /// <summary>The setting of this name.</summary>
    public static ImportSetting Named(string name) => All.Single(setting => setting.Name == name);

    /// <summary>A hash that is the same in every process.</summary>
    public static ulong Hash(string text) => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    /// <summary>The hash of each setting; 0 for one that is not set.</summary>
    public static uint[] HashAll(UserRecord user) =>
        Array.ConvertAll(All, setting => setting.Value(user) is var value && value != setting._unset ? (uint)Hash(value) : 0);

    /// <summary>Whether a baseline is that of a user's credentials. An import by an earlier version knew fewer protocols.</summary>
    public static bool HasCredentialsOf(UserRecord user, IReadOnlyList<uint> baseline) =>
        new[] { ProtocolCredentials.Of(user), ProtocolCredentials.Of(user).OfReleasedProtocols }
            .Select(known => (uint)Hash(known.TextWith(user.Id)))
            .Contains(baseline.ElementAtOrDefault(Credentials));

    // A panel signs a new sample for every response, and knows nothing of a rename.
    private static string SubscriptionOf(UserRecord user) =>
        user.PanelToken.StartsWith(FleetUser.Signed)
            ? (SignedSubscription.Parse(user.PanelToken) with { Sample = "", Name = "" }).ToString()
            : user.PanelToken;

    private static void CopyCredentials(UserRecord from, UserRecord to)
    {
        // The links were revoked, so no old subscription URL may hand out the new ones.
        if (to.Id != from.Id && to.Id != from.VmessId)
        {
            (to.Token, to.PanelToken, to.LastToken) = (from.Token, from.PanelToken, from.LastToken);
            (to.LastId, to.LastIdUntilUnixMs) = (from.LastId, from.LastIdUntilUnixMs);
            ProtocolCredentials.LastOf(from).WriteAsLastTo(to);
            (to.LinkSettings, to.LastLinkSettings) = (from.LinkSettings, from.LastLinkSettings);
        }
        else if (to.Id != from.Id && to.Token.Length == 0)
        {
            // The UUID moves to VMess, and stays the path of the subscription.
            to.Token = to.Id;
        }

        ProtocolCredentials.Of(from).WriteTo(to).Id = from.Id;
    }
}
