using System.Globalization;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Builds the URLs of API v1.</summary>
internal static class V1Url
{
    /// <summary>The path with the parameters that are not <c>null</c>.</summary>
    public static string Of(string path, params IEnumerable<(string Name, object? Value)> parameters) =>
        $"{path}?{string.Join('&', parameters.Where(one => one.Value is not null).Select(one => $"{one.Name}={Escape(one.Value)}"))}";

    private static string Escape(object? value) =>
        value is bool flag ? (flag ? "true" : "false") : Uri.EscapeDataString(string.Create(CultureInfo.InvariantCulture, $"{value}"));
}
