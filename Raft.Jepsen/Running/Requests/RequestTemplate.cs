using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Raft.Jepsen.Simulation;

namespace Raft.Jepsen.Running.Requests;

/// <summary>The value of a <c>--request</c>: a request to one of the program's own endpoints, with placeholders for numbers.</summary>
internal sealed partial record RequestTemplate(HttpMethod Method, string Path, string? Body)
{
    private const string New = "{new}";
    private const string Recent = "{recent}";

    /// <summary>How many of the latest new numbers count as recent.</summary>
    private const int RecentCount = 50;

    public bool IsRead => Method == HttpMethod.Get;

    /// <exception cref="FormatException">The message says what to write instead.</exception>
    public static RequestTemplate Parse(string text)
    {
        string[] parts = text.Split((char[]?)null, 3, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (parts is not ["GET" or "POST" or "PUT" or "PATCH" or "DELETE", ['/', ..], ..])
        {
            throw new FormatException("Write a method, a path and an optional JSON body, as in 'POST /seats/{1..9} {\"buyer\":{new}}'.");
        }

        var template = new RequestTemplate(HttpMethod.Parse(parts[0]), parts[1], parts.ElementAtOrDefault(2));
        long issued = 0;
        try
        {
            JsonElement.Parse(template.Draw(new RandomStream(0), ref issued).Body ?? "null");
            return template;
        }
        catch (JsonException error)
        {
            throw new FormatException($"Its body is not JSON: {error.Message}", error);
        }
    }

    /// <summary>Why these requests cannot test anything together; <c>null</c> if they can.</summary>
    public static string? FindProblem(IReadOnlyList<RequestTemplate> all) =>
        all.All(static each => each.IsRead) ? "Add a --request that changes the state. Its method must not be GET."
        : all.Any(static each => each.Uses(Recent)) && !all.Any(static each => each.Uses(New))
            ? $"{Recent} repeats a number of {New}, so use {New} in a --request too."
        : null;

    /// <summary>Replaces each placeholder by a number. Thread-safe.</summary>
    /// <param name="random">The client's random numbers.</param>
    /// <param name="issued">The last new number of the run.</param>
    public RequestTemplate Draw(RandomStream random, ref long issued)
    {
        long newest = Uses(New) ? Interlocked.Increment(ref issued) : Interlocked.Read(ref issued);
        return this with { Path = Fill(Path), Body = Body is null ? null : Fill(Body) };

        string Fill(string text) => Placeholder().Replace(text, match => Number(match.Value).ToString(CultureInfo.InvariantCulture));

        long Number(string placeholder) =>
            placeholder switch
            {
                New => newest,
                Recent => Math.Max(1, newest - random.Below(RecentCount)),
                _ when placeholder[1..^1].Split("..") is [var first, var last]
                        && int.TryParse(first, CultureInfo.InvariantCulture, out int low)
                        && int.TryParse(last, CultureInfo.InvariantCulture, out int high)
                        && low <= high => random.Between(low, high),
                _ => throw new FormatException($"{placeholder} is not a placeholder. Use a range such as {{1..9}}, {New} or {Recent}."),
            };
    }

    public override string ToString() => Body is null ? $"{Method} {Path}" : $"{Method} {Path} {Body}";

    private bool Uses(string placeholder) =>
        Path.Contains(placeholder, StringComparison.Ordinal) || Body?.Contains(placeholder, StringComparison.Ordinal) == true;

    /// <summary>A JSON object is empty or has quotes, so it does not match.</summary>
    [GeneratedRegex(@"\{[\w.,-]+\}")]
    private static partial Regex Placeholder();
}
