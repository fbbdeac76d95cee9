using System.Diagnostics;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

namespace NexaLoak.Orchestrator.Features.Monitoring.Speed;

/// <summary>Measures how fast something comes and goes.</summary>
/// <param name="http">By which way.</param>
internal sealed class SpeedMeter(HttpClient http)
{
    private const long MostBytes = 100 << 20;
    private const int SentBytes = 8 << 20;
    private const int Piece = 1 << 16;
    private const int Pings = 3;
    private const double BitsPerKilobit = 1_000;
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(8);

    /// <summary>Measures it.</summary>
    /// <param name="from">What is fetched.</param>
    /// <param name="to">Where to something is sent.</param>
    /// <param name="now">The time.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="HttpRequestException">Nothing comes.</exception>
    public async Task<SpeedTest> MeasureAsync(Uri from, Uri to, DateTimeOffset now, CancellationToken cancellationToken)
    {
        double latency = double.MaxValue;
        for (int ping = 0; ping < Pings; ping++)
        {
            long asked = Stopwatch.GetTimestamp();
            using var question = new HttpRequestMessage(HttpMethod.Head, to);
            using HttpResponseMessage answer = await http.SendAsync(question, cancellationToken);
            latency = Math.Min(latency, Stopwatch.GetElapsedTime(asked).TotalMilliseconds);
        }

        return new SpeedTest(now.ToUnixTimeMilliseconds(), await FetchAsync(from, cancellationToken), await SendAsync(to, cancellationToken), (uint)Math.Ceiling(latency));
    }

    private async Task<ulong> FetchAsync(Uri from, CancellationToken cancellationToken)
    {
        using HttpResponseMessage answer = await http.GetAsync(from, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        answer.EnsureSuccessStatusCode();
        await using Stream content = await answer.Content.ReadAsStreamAsync(cancellationToken);
        byte[] piece = new byte[Piece];
        long begun = Stopwatch.GetTimestamp(), bytes = 0;
        while (bytes < MostBytes && Stopwatch.GetElapsedTime(begun) < Longest && await content.ReadAsync(piece, cancellationToken) is > 0 and var read)
        {
            bytes += read;
        }

        return Rate(bytes, begun);
    }

    private async Task<ulong> SendAsync(Uri to, CancellationToken cancellationToken)
    {
        using var content = new ByteArrayContent(new byte[SentBytes]);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Longest);
        long begun = Stopwatch.GetTimestamp();
        try
        {
            using HttpResponseMessage answer = await http.PostAsync(to, content, patience.Token);
            return answer.IsSuccessStatusCode ? Rate(SentBytes, begun) : 0;
        }
        catch (Exception error) when (error is HttpRequestException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // Not every place takes something.
            return 0;
        }
    }

    private static ulong Rate(long bytes, long begun) => (ulong)(bytes * 8 / BitsPerKilobit / Math.Max(Stopwatch.GetElapsedTime(begun).TotalSeconds, 0.001));
}
