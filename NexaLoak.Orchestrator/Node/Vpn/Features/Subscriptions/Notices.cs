using NexaLoak.Orchestrator.Features.Subscriptions.Page;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>The texts by which an app shows why it cannot connect, in the language that it asks for.</summary>
internal static class Notices
{
    /// <summary>Why a device is refused.</summary>
    public static string ForDevice(DeviceVerdict verdict, string language)
    {
        PageText text = Translations.Find(language) ?? Translations.English;
        return verdict is DeviceVerdict.IdMissing ? text.DeviceIdMissing : text.DeviceLimitReached;
    }

    /// <summary>Why an account that is not served is refused.</summary>
    public static string ForAccount(FleetUser user, FleetTraffic traffic, string language, long nowUnixMs)
    {
        if (Translations.Find(language) is { } text && text != Translations.English)
        {
            return user.IsOff ? text.Disabled
                : user.IsExpired(nowUnixMs) ? text.Expired
                : text.OverQuota;
        }

        return user.IsOff ? "This account is disabled"
            : user.IsExpired(nowUnixMs) ? $"This account expired on {Words.Moment(user.ExpiresUnixMs)}"
            : $"This account has used up its quota: {TrafficText.DescribeUse(user, traffic, nowUnixMs)}";
    }
}
