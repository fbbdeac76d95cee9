namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>
/// Handles a request that is valid, but probably a mistake. It succeeds with a warning, so that a new check breaks no script. A client that
/// can ask a person prefers strict handling (RFC 7240), and gets a refusal with the same warning.
/// </summary>
internal static class RequestWarnings
{
    /// <summary>The response header. Percent signs and characters outside printable ASCII are percent-encoded.</summary>
    public const string Header = "Nexaloak-Warning";

    public const string PreferHeader = "Prefer";
    public const string Strict = "handling=strict";

    /// <summary>Warns the caller. A handler must do so before it changes anything.</summary>
    /// <exception cref="OperatorException">The caller prefers strict handling.</exception>
    public static void Warn(this RequestContext context, Message warning)
    {
        IEnumerable<string> encoded = warning
            .Text.EnumerateRunes()
            .Select(rune => rune.Value is >= ' ' and <= '~' and not '%' ? rune.ToString() : Uri.EscapeDataString(rune.ToString()));
        context.Http.Response.Headers.Append(Header, string.Concat(encoded));
        if (context.Http.Request.Headers.GetCommaSeparatedValues(PreferHeader).Contains(Strict, StringComparer.OrdinalIgnoreCase))
        {
            throw new OperatorException(Message.Join(" ", [Message.Of("nothing_changed", $"Nothing was changed."), warning]));
        }
    }

    /// <summary>The warnings of a response; <c>null</c> if it has none.</summary>
    public static string? In(HttpResponseMessage response) =>
        response.Headers.TryGetValues(Header, out IEnumerable<string>? values) ? Uri.UnescapeDataString(string.Join(' ', values)) : null;
}
