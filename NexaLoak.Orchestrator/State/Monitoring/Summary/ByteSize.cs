using System.Globalization;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Amounts of data as people read and type them. 1 GB has 1024³ bytes, as in phone apps and other panels.</summary>
internal static class ByteSize
{
    private const int Step = 1_024;
    private static readonly string[] Units = ["B", "KB", "MB", "GB", "TB"];

    /// <summary>"1.5 GB".</summary>
    public static string Describe(ulong bytes)
    {
        double amount = bytes;
        int unit = 0;
        while (amount >= Step && unit < Units.Length - 1)
        {
            (amount, unit) = (amount / Step, unit + 1);
        }

        return string.Create(CultureInfo.InvariantCulture, $"{amount:0.##} {Units[unit]}");
    }

    /// <summary>Reads "50GB", "1.5 tb" or "0"; <c>null</c> for anything else.</summary>
    public static ulong? Read(string typed)
    {
        string text = typed.Trim().ToUpperInvariant();
        int unit = Array.FindLastIndex(Units, unit => text.EndsWith(unit, StringComparison.Ordinal));
        string number = (unit < 0 ? text : text[..^Units[unit].Length]).Trim();
        double bytes = decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal amount) ? (double)amount * Math.Pow(Step, Math.Max(0, unit)) : -1;
        return bytes is >= 0 and < long.MaxValue && (unit >= 0 || bytes == 0) ? (ulong)bytes : null;
    }
}
