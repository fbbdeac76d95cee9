using System.Buffers;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features;

/// <summary>What an app says about its device, in the headers that Happ and others send.</summary>
/// <param name="Id">A hash of the hardware ID, which itself does not leave the server that was asked; empty for none.</param>
/// <param name="Model">The model and the system, as one line.</param>
internal sealed record ClientDevice(string Id, string Model)
{
    private const int MaxIdLength = 128;

    private static readonly SearchValues<char> IdCharacters = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_=+/.:{}"
    );

    /// <summary>A request without a hardware ID.</summary>
    public static ClientDevice None { get; } = new("", "");

    /// <summary>The names of the headers.</summary>
    public static IReadOnlyList<string> Headers { get; } = ["x-hwid", "x-device-model", "x-device-os", "x-ver-os"];

    /// <summary>Reads the headers. A malformed ID counts as none, so it takes no slot.</summary>
    /// <param name="header">Returns a header's value, or an empty text.</param>
    public static ClientDevice Read(Func<string, string> header)
    {
        string id = header(Headers[0]);
        if (id.Length > MaxIdLength || id.AsSpan().ContainsAnyExcept(IdCharacters) || !id.Any(char.IsAsciiLetterOrDigit))
        {
            return None;
        }

        string system = $"{header(Headers[2])} {header(Headers[3])}".Trim();
        string model = string.Join(", ", ((string[])[header(Headers[1]), system]).Where(part => part.Length > 0));

        // Direction marks could reorder the rest of a line in a terminal.
        model = string.Concat(model.Where(sign => char.GetUnicodeCategory(sign) != UnicodeCategory.Format));
        return new(Convert.ToHexString(SHA256.HashData(Encoding.ASCII.GetBytes(id))), FleetRules.ToText(model, HardwareIds.MaxNameLength));
    }
}
