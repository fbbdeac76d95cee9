using System.IO.Compression;
using Microsoft.Net.Http.Headers;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Compresses responses, so that they fit into the 16 KB after which some censors freeze a connection.</summary>
internal static class Gzip
{
    /// <summary>Whether an <c>Accept-Encoding</c> header allows gzip. Apps that send none, such as v2rayN, cannot read it.</summary>
    public static bool IsAcceptedBy(string header) =>
        StringWithQualityHeaderValue.TryParseList([header], out IList<StringWithQualityHeaderValue>? codings)
        && codings.Any(coding => coding.Value.Equals("gzip", StringComparison.OrdinalIgnoreCase) && coding.Quality != 0);

    public static byte[] Compress(byte[] content)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.SmallestSize))
        {
            gzip.Write(content);
        }

        return packed.ToArray();
    }
}
