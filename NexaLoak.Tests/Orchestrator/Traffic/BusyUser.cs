using System.Net;
using NexaLoak.Tests.Orchestrator.Vpn;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>Gets data through one server again and again until disposed of, and knows how much of it an engine that was killed can have taken along.</summary>
internal sealed class BusyUser : IAsyncDisposable
{
    private const int Megabytes = 4;

    // A reading was begun before it was noted down, and by no more than a node waits for its engine.
    private static readonly TimeSpan LongestReading = TimeSpan.FromSeconds(2);

    // What Linux lets a server's socket hold back (the greatest of tcp_wmem): it counts, and has not come yet.
    private const long MostUnderWay = 4 * ByteSource.Megabyte;

    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(50);

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _work;
    private long _received;

    /// <param name="server">The server's port for users.</param>
    /// <param name="user">Who asks.</param>
    /// <param name="book">The file in which the server's node notes down what it has read.</param>
    public BusyUser(IPEndPoint server, string user, string book) => _work = Task.Run(() => WorkAsync(server, user, book));

    /// <summary>Bytes that have come.</summary>
    public long Received => Volatile.Read(ref _received);

    /// <summary>How many of them, at least and at most, had passed since the last reading whenever an engine ended.</summary>
    public (long Least, long Most) Unread { get; private set; }

    /// <summary>Lets the last request come to its end.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _work;
        _stop.Dispose();
    }

    private async Task WorkAsync(IPEndPoint server, string user, string book)
    {
        // What one engine has sent, and when.
        var passed = new List<(DateTime When, int Bytes)>();
        bool hasEnded = false;
        void Keep(int bytes)
        {
            // An engine's last reading may reach the disk after its end, but before the next one starts: so it is looked for when that one answers.
            if (hasEnded)
            {
                DateTime noted = File.GetLastWriteTimeUtc(book);
                long Since(DateTime moment) => passed.Where(piece => piece.When > moment).Sum(piece => (long)piece.Bytes);
                Unread = (Unread.Least + Math.Max(0, Since(noted) - MostUnderWay), Unread.Most + Since(noted - LongestReading));
                passed.Clear();
                hasEnded = false;
            }

            passed.Add((DateTime.UtcNow, bytes));
            Volatile.Write(ref _received, _received + bytes);
        }

        while (!_stop.IsCancellationRequested)
        {
            if (!await ByteSource.TryGetAsync(server, user, Megabytes, Keep))
            {
                hasEnded = true;
                await Task.Delay(Again);
            }
        }
    }
}
