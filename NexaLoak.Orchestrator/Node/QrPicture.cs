using QRCoder;

namespace NexaLoak.Orchestrator;

/// <summary>Draws QR codes for a terminal.</summary>
internal static class QrPicture
{
    public static string Draw(string link)
    {
        using QRCodeData code = QRCodeGenerator.GenerateQrCode(link, QRCodeGenerator.ECCLevel.L);
        using var picture = new AsciiQRCode(code);
        return picture.GetGraphicSmall();
    }
}
