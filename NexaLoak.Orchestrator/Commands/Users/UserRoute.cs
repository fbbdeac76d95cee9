using System.Globalization;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary>Builds the v1 URLs of the user commands.</summary>
internal static class UserRoute
{
    /// <summary>The route with the parameters that are not <c>null</c>.</summary>
    public static string Of(string verb, params IEnumerable<(string Name, object? Value)> parameters) =>
        $"users/{verb}?{string.Join('&', parameters.Where(one => one.Value is not null).Select(one => $"{one.Name}={Escape(one.Value)}"))}";

    private static string Escape(object? value) =>
        value is bool flag ? (flag ? "true" : "false") : Uri.EscapeDataString(string.Create(CultureInfo.InvariantCulture, $"{value}"));
}
