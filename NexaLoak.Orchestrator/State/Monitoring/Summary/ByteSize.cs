using System.Globalization;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Amounts of data as people read and type them. 1 GB has 1024³ bytes, as in phone apps and other panels.</summary>
internal static class ByteSize
{
    /// <summary>Follows the text that could not be read.</summary>
    public const string Problem =
        "is not an amount. Use a value such as 50GB, 1.5TB or 1500MB, without a thousands separator, or 0 for unlimited.";

    private const int Step = 1_024;
    private static readonly string[] Units = ["B", "KB", "MB", "GB", "TB"];
    private static readonly string[] TypedUnits =
    [
        "b byte bytes б",
        "k kb kib kilobyte kilobytes кб",
        "m mb mib megabyte megabytes мб مگ مگابایت",
        "g gb gib gig gigs gigabyte gigabytes гб گیگ گیگابایت",
        "t tb tib terabyte terabytes тб ترابایت",
    ];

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

    /// <summary>Reads "50GB", "1,5 tib", "500M", "0" or "unlimited"; <c>null</c> for anything else.</summary>
    public static ulong? Read(string typed)
    {
        if (TypedText.ReadQuantity(typed) is not var (amount, name))
        {
            return TypedText.IsNone(typed) ? 0 : null;
        }

        // Less than a byte must not be rounded to 0, which means unlimited.
        int unit = amount == 0 && name.Length == 0 ? 0 : Array.FindIndex(TypedUnits, names => TypedText.IsOneOf(name, names));
        return unit >= 0 && amount * Math.Pow(Step, unit) is (0 or (>= 1 and < long.MaxValue)) and var bytes ? (ulong)bytes : null;
    }
}
