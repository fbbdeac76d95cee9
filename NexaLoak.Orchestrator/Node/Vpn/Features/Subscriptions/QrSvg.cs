using System.Globalization;
using System.Text;
using QRCoder;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Draws a QR code as inline SVG. QRCoder's own SVG renderer would link the XML libraries into the native binary.</summary>
internal static class QrSvg
{
    /// <summary>Returns the svg element for a text, with a white border.</summary>
    public static string Of(string text, string label = "QR code")
    {
        using QRCodeData code = QRCodeGenerator.GenerateQrCode(text, QRCodeGenerator.ECCLevel.M);
        int size = code.ModuleMatrix.Count;
        var path = new StringBuilder();
        for (int y = 0; y < size; y++)
        {
            for (int x = 0; x < size; x++)
            {
                int start = x;
                while (x < size && code.ModuleMatrix[y][x])
                {
                    x++;
                }

                if (x > start)
                {
                    path.Append(CultureInfo.InvariantCulture, $"M{start} {y}h{x - start}v1H{start}z");
                }
            }
        }

        return $"""<svg viewBox="0 0 {size} {size}" role="img" aria-label="{label}" shape-rendering="crispEdges">"""
            + $"""<rect width="{size}" height="{size}" fill="#fff"/><path d="{path}"/></svg>""";
    }
}
