using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>What follows a chat command: a subject, then options such as <c>quota=50 GB</c>. Both may contain spaces.</summary>
internal sealed partial record ChatArguments(string Subject, Dictionary<string, string> Options)
{
    /// <summary>Splits a text. The option <c>note</c> takes the rest of it.</summary>
    /// <exception cref="OperatorException">An option is unknown or repeated.</exception>
    public static ChatArguments Parse(string text, IReadOnlyCollection<string> known)
    {
        Dictionary<string, string> options = [];
        Match option = Option().Match(text);
        string subject = option.Success ? text[..option.Index] : text;
        while (option.Success)
        {
            string key = option.Groups[1].Value.ToLowerInvariant();
            Match next = key == "note" ? Match.Empty : option.NextMatch();
            string value = text[(option.Index + option.Length)..(next.Success ? next.Index : text.Length)].Trim();
            if (!known.Contains(key) || !options.TryAdd(key, value))
            {
                throw OperatorException.Invalid(
                    $"The option '{FleetRules.ToText(key)}' is unknown or repeated. Use: {string.Join(", ", known)}."
                );
            }

            if (value.Length == 0 && key is not ("note" or "groups"))
            {
                throw OperatorException.Invalid($"The option '{key}' is empty. Give it a value, or leave it out.");
            }

            option = next;
        }

        return new ChatArguments(subject.Trim(), options);
    }

    [GeneratedRegex("(?:^| )([A-Za-z]+) ?=")]
    private static partial Regex Option();
}
