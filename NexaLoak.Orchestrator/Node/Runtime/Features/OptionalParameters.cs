namespace NexaLoak.Orchestrator.Features;

/// <summary>Copies optional request parameters to the optional fields of a patch, whose setters do not take <c>null</c>.</summary>
internal static class OptionalParameters
{
    /// <summary>Calls <paramref name="set"/> when the request has the parameter.</summary>
    public static void IfGiven<T>(this T? parameter, Action<T> set)
        where T : struct
    {
        if (parameter is { } value)
        {
            set(value);
        }
    }

    /// <summary>The same for a string.</summary>
    public static void IfGiven(this string? parameter, Action<string> set)
    {
        if (parameter is not null)
        {
            set(parameter);
        }
    }
}
