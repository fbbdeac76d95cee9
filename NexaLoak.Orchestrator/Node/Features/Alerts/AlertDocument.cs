using System.Globalization;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Orchestrator.Providers.Chats;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>Reads the document in which an operator says whom the fleet tells of its troubles.</summary>
/// <param name="kinds">The kinds of chats that there are.</param>
internal sealed class AlertDocument(IEnumerable<IChatReader> kinds)
{
    /// <summary>The key of the daily summary's time.</summary>
    public const string SummaryKey = "dailySummary";

    private const int LongestAfterSeconds = 86_400;

    /// <summary>Reads it.</summary>
    /// <exception cref="OperatorException">It can't be used; the message says where and why.</exception>
    public AlertPlan Read(string text)
    {
        ConfigurationSource source = ConfigurationSource.Parse("alerts", text, "Correct it.");
        var root = new SettingsSection(source, source.Root, "$");
        var after = TimeSpan.FromSeconds(root.Number("afterSeconds", 0, LongestAfterSeconds, fallback: 60));
        Uri[] webhooks = [.. root.Texts("webhooks").Select(address => ReadAddress(root, "webhooks", address))];
        Uri? ping = root.Text("ping", "").Trim() is { Length: > 0 } address ? ReadAddress(root, "ping", address) : null;
        TimeOnly? summary = root.Text(SummaryKey, "").Trim() is { Length: > 0 } typed ? ReadTime(root, typed) : null;
        IChat[] chats = [.. kinds.Where(kind => root.Has(kind.Key)).Select(kind => ReadChat(root, kind))];
        foreach (IChatReader kind in kinds)
        {
            root.Section(kind.Key, optional: true);
        }

        root.Close();
        return new AlertPlan { After = after, Webhooks = webhooks, Ping = ping, Chats = chats, DailySummary = summary };
    }

    private static TimeOnly ReadTime(SettingsSection section, string text) =>
        TimeOnly.TryParseExact(TypedText.Normalize(text), ["H:mm", "H.mm", "%H"], CultureInfo.InvariantCulture, default, out TimeOnly time)
            ? time
            : throw section.Error(SummaryKey, $"'{text}' is not a time of day. Write one in UTC, such as \"09:00\".");

    private static Uri ReadAddress(SettingsSection section, string key, string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? address) && (address.Scheme == Uri.UriSchemeHttps || address.Scheme == Uri.UriSchemeHttp)
            ? address
            : throw section.Error(key, $"'{text}' is not a valid URL. Write one such as https://hooks.example.com/….");

    private static IChat ReadChat(SettingsSection root, IChatReader kind)
    {
        SettingsSection section = root.Section(kind.Key);
        IChat chat = kind.Read(section);
        section.Close();
        return chat;
    }
}
