using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>One customer's subscription, as a list of links.</summary>
/// <param name="Url">Its URL at the panel's own listener.</param>
/// <param name="Users">The users who have that URL. Older versions of 3x-ui have one for each inbound of a customer.</param>
/// <param name="Answer">The panel's answer.</param>
internal sealed partial record PanelSample(string Url, PanelUser[] Users, PanelAnswer Answer)
{
    private const int ShortIdLength = 8;

    /// <summary>The last part of the URL.</summary>
    public string Token => Url.Split('/')[^1];

    /// <summary>Whether the customer can connect with a link. A placeholder has another credential, or leads nowhere.</summary>
    public bool HasOwnLink =>
        Answer.Links.Select(PanelLink.Parse).Any(link => link is { Server: { Host: not "0.0.0.0", Port: > 1 } } && OwnersOf(link).Any());

    /// <summary>The users whose credential a link has.</summary>
    public IEnumerable<PanelUser> OwnersOf(PanelLink link) =>
        Users.Where(user =>
            link.Server.Id.Equals(FleetUser.From(user.Record).CredentialFor(link.Server.CredentialKind), StringComparison.OrdinalIgnoreCase)
        );

    /// <summary>Whether a text has the customer's token, name, UUID or Telegram ID, which 3x-ui can write into headers.</summary>
    public bool IsMentionedIn(string text) =>
        Users
            .Select(user => user.Record)
            .SelectMany(user => TelegramId().Matches(user.Note).Select(id => id.Value).Concat([user.Name, user.Id[..ShortIdLength]]))
            .Append(Uri.UnescapeDataString(Token))
            .Any(mark => Regex.IsMatch(text, $@"(?<![\p{{L}}\p{{N}}]){Regex.Escape(mark)}(?![\p{{L}}\p{{N}}])"));

    [GeneratedRegex(@"(?<=Telegram: )\d+")]
    private static partial Regex TelegramId();
}
