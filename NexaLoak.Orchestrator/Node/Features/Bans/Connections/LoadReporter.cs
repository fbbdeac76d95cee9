using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans.Connections;

/// <summary>Tells the fleet every minute how much goes through this server's network interfaces, and how many connections are open.</summary>
internal sealed class LoadReporter(FleetState state, FleetProposer proposer, TimeProvider time, ILogger<LoadReporter> logger)
    : Controller(time, logger)
{
    private const int HeaderLines = 2;
    private const int SentField = 8;
    private const int BitsPerByte = 8;
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private (long Received, long Sent, long At)? _last;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <summary>Bytes that the interfaces have taken in and sent since the start of the system, the loop to itself left out.</summary>
    /// <param name="table">The lines of <c>/proc/net/dev</c>.</param>
    public static (long Received, long Sent) Count(IEnumerable<string> table)
    {
        (long received, long sent) = (0, 0);
        foreach (string line in table.Skip(HeaderLines))
        {
            string[] parts = line.Split(':', 2);
            string[] counts = parts[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (parts.Length == 2 && parts[0].Trim() != "lo" && counts.Length > SentField)
            {
                received += long.Parse(counts[0], CultureInfo.InvariantCulture);
                sent += long.Parse(counts[SentField], CultureInfo.InvariantCulture);
            }
        }

        return (received, sent);
    }

    /// <summary>Open TCP connections, by the lines of <c>/proc/net/sockstat</c>.</summary>
    public static uint CountConnections(IEnumerable<string> table) =>
        table.Select(line => line.Split(' ')).FirstOrDefault(words => words[0] == "TCP:") is [_, "inuse", var count, ..] ? uint.Parse(count, CultureInfo.InvariantCulture) : 0;

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        (long received, long sent) = Count(File.ReadLines("/proc/net/dev"));
        if (_last is { } last && CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.ReportLoad))
        {
            // An interface that has gone took its count along.
            long bytes = Math.Max(0, Math.Max(received - last.Received, sent - last.Sent));
            var load = new ReportLoad
            {
                KilobitsPerSecond = (ulong)(bytes * BitsPerByte / Time.GetElapsedTime(last.At).TotalSeconds / 1_000),
                Connections = CountConnections(File.ReadLines("/proc/net/sockstat")),
            };
            proposer.TryForward(new Command { ReportLoad = load });
        }

        _last = (received, sent, Time.GetTimestamp());
        return Task.CompletedTask;
    }
}
