using QRCoder;

namespace NexaLoak.Orchestrator;

/// <summary>Draws QR codes for a terminal or a page.</summary>
internal static class QrPicture
{
    /// <summary>The capacity of the largest code.</summary>
    public const int MaxBytes = 2_953;

    public static string Draw(string link)
    {
        using QRCodeData code = QRCodeGenerator.GenerateQrCode(link, QRCodeGenerator.ECCLevel.L);
        using var picture = new AsciiQRCode(code);
        return picture.GetGraphicSmall();
    }

    public static string[] Rows(string link)
    {
        using QRCodeData code = QRCodeGenerator.GenerateQrCode(link, QRCodeGenerator.ECCLevel.L);
        return [.. code.ModuleMatrix.Select(row => string.Concat(row.Cast<bool>().Select(dark => dark ? '1' : '0')))];
    }
}
