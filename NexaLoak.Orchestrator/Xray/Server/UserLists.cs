using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// The fleet's users in the text of a configuration by which a service runs. Each has a line of its own, so that what they come and go with is text: as JSON thousands of them take a server's memory.
/// </summary>
internal static class UserLists
{
    // Only a user's line has this form. The operator's strings may contain the prefix too, but their quotes are escaped.
    private const string Email = "\"email\":\"";
    private const string UserMark = Email + FleetUsers.LabelPrefix;

    /// <summary>Reads a configuration, but for the fleet's users.</summary>
    /// <exception cref="JsonException">It is none.</exception>
    public static JsonObject Read(string configuration) => JsonNode.Parse(
        Without(configuration), new JsonNodeOptions { PropertyNameCaseInsensitive = true }, new JsonDocumentOptions { AllowTrailingCommas = true })!.AsObject();

    /// <summary>A configuration without the fleet's users: what a restart is needed for.</summary>
    public static string Without(string configuration)
    {
        if (!configuration.Contains(UserMark, StringComparison.Ordinal))
        {
            return configuration;
        }

        var text = new StringBuilder();
        foreach (ReadOnlySpan<char> line in configuration.AsSpan().EnumerateLines())
        {
            if (!line.Contains(UserMark, StringComparison.Ordinal))
            {
                text.Append(line).Append('\n');
            }
        }

        // The last line has no end.
        return text.ToString(0, text.Length - 1);
    }

    /// <summary>The labels of the users in the lines of a configuration, once for each inbound.</summary>
    public static IEnumerable<string> LabelsIn(IEnumerable<string> lines) =>
        from line in lines
        where IsUser(line)
        let begin = line.LastIndexOf(UserMark, StringComparison.Ordinal) + Email.Length
        select line[begin..line.IndexOf('"', begin)];

    /// <summary>Writes a configuration with those users who have a seat in it.</summary>
    /// <param name="root">The configuration. Its users' seats were set apart.</param>
    /// <param name="served">Who is let in.</param>
    public static string Write(JsonObject root, IEnumerable<KeyValuePair<string, ServedUser>> served)
    {
        using var text = new StringWriter();
        Write(text, root, served);
        return text.ToString();
    }

    /// <summary>The same into a writer. The users are enumerated once for each inbound.</summary>
    public static void Write(TextWriter text, JsonObject root, IEnumerable<KeyValuePair<string, ServedUser>> served)
    {
        UserSeat[][] inbounds = [.. UserSeat.In(root).GroupBy(seat => seat.Inbound).Select(inbound => inbound.ToArray())];
        var copy = (JsonObject)root.DeepClone();

        // No string of a config contains that config's own hash.
        string here = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(root.ToJsonString())));
        foreach ((int number, UserSeat[] seats) in inbounds.Index())
        {
            copy.Inbounds.First(inbound => inbound.Tag == seats[0].Inbound).Json.Part("settings").Items("clients")
                .Insert(0, string.Create(CultureInfo.InvariantCulture, $"{here}{number}"));
        }

        string separator = "";
        foreach (ReadOnlySpan<char> line in copy.ToJsonString(ReadableJson.Options).AsSpan().EnumerateLines())
        {
            if (line.IndexOf(here, StringComparison.Ordinal) is >= 0 and var begin)
            {
                int number = int.Parse(line[(begin + here.Length)..line.LastIndexOf('"')], CultureInfo.InvariantCulture);
                WriteUsers(text, inbounds[number], served, line[..(begin - 1)], isLast: line[^1] != ',');
            }
            else
            {
                text.Write(separator);
                text.Write(line);
                separator = "\n";
            }
        }
    }

    /// <summary>Whether a line has one of the fleet's users.</summary>
    public static bool IsUser(string line) => line.Contains(UserMark, StringComparison.Ordinal);

    private static void WriteUsers(
        TextWriter text, UserSeat[] seats, IEnumerable<KeyValuePair<string, ServedUser>> served, ReadOnlySpan<char> indent, bool isLast)
    {
        Dictionary<string, (string Before, string Between)>[] forms = [.. seats.Select(_ => new Dictionary<string, (string, string)>())];
        string comma = "";
        foreach ((string label, ServedUser user) in served)
        {
            if (Array.FindIndex(seats, seat => user.User.IsIn(seat.Group)) is >= 0 and var seat)
            {
                if (!forms[seat].TryGetValue(user.LinkSettings.Text, out (string Before, string Between) form))
                {
                    forms[seat][user.LinkSettings.Text] = form = seats[seat].With(user.LinkSettings).Write();
                }

                string credential = JsonEncodedText.Encode(seats[seat].CredentialOf(user)).Value;
                text.Write($"{comma}\n{indent}{form.Before}{credential}{form.Between}{label}\"}}");
                comma = ",";
            }
        }

        text.Write(isLast ? "" : comma);
    }
}
