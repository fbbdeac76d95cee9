using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>
/// What has passed through this server and was not counted by the fleet yet. A report stays as it is, and is told again and again, until the fleet has counted it: neither a lost one nor one that comes
/// twice changes a sum. Whatever changes is saved first. Thread-safe.
/// </summary>
internal sealed class TrafficBook
{
    private readonly Lock _gate = new();
    private readonly Action<byte[]> _save;
    private readonly SortedDictionary<(uint Hour, bool IsBeforeReset), TrafficHour> _open = [];
    private ulong _epoch;
    private ulong _number;
    private ReportTraffic? _sent;

    // Whether all that is open is the rest of an hour that did not fit into the last report.
    private bool _isRest;

    /// <param name="saved">What was saved last; empty for a new book.</param>
    /// <param name="epoch">Number of a new book: greater than that of any before.</param>
    /// <param name="save">Saves all of it, so that the next run finds either this or what was there before.</param>
    /// <exception cref="InvalidProtocolBufferException">What was saved can't be read.</exception>
    public TrafficBook(byte[] saved, ulong epoch, Action<byte[]> save)
    {
        _save = save;
        TrafficBookRecord record = TrafficBookRecord.Parser.ParseFrom(saved);
        (_epoch, _number, _sent) = (record.Epoch == 0 ? epoch : record.Epoch, record.Number, record.Sent);
        foreach (TrafficPart part in record.Open)
        {
            HourOf((part.Hour, part.IsBeforeReset)).Add(part);
        }
    }

    /// <summary>Notes down what has passed.</summary>
    /// <param name="hour">When, in hours since 1970-01-01 UTC.</param>
    /// <param name="passed">The user's number, or 0 for one of the operator's own, and what was sent and received.</param>
    public void Add(uint hour, IReadOnlyCollection<(ulong User, ulong Up, ulong Down)> passed)
    {
        if (passed.Count == 0)
        {
            return;
        }

        lock (_gate)
        {
            _isRest = false;
            TrafficHour open = HourOf((hour, false));
            foreach ((ulong user, ulong up, ulong down) in passed)
            {
                open.Add(user, up, down);
            }

            Save();
        }
    }

    /// <summary>The usage of these users was reset, so what has passed until now must not count against their quotas.</summary>
    public void Reset(IReadOnlyCollection<ulong> users)
    {
        lock (_gate)
        {
            foreach (((uint hour, _), TrafficHour open) in _open.Where(slot => !slot.Key.IsBeforeReset).ToArray())
            {
                if (open.Split(users) is { IsEmpty: false } earlier)
                {
                    HourOf((hour, true)).Add(earlier.ToPart(default, int.MaxValue));
                    Save();
                }
            }
        }
    }

    /// <summary>The sum of all that the fleet has not counted yet.</summary>
    /// <param name="counted">What the fleet has counted of this server.</param>
    public TrafficPart Uncounted(ServerTraffic counted)
    {
        lock (_gate)
        {
            var sum = new TrafficHour();
            IEnumerable<TrafficPart> sent = _sent is not null && counted.IsNew(_sent.Epoch, _sent.Number) ? _sent.Parts : [];
            foreach (TrafficPart part in sent.Concat(_open.Select(hour => hour.Value.ToPart(hour.Key, int.MaxValue))))
            {
                sum.Add(part);
            }

            return sum.ToPart(default, int.MaxValue);
        }
    }

    /// <summary>What to tell the fleet; <c>null</c> for nothing.</summary>
    /// <param name="counted">What the fleet has counted of this server.</param>
    public ReportTraffic? Next(ServerTraffic counted)
    {
        lock (_gate)
        {
            if (_sent is not null && counted.Epoch == _sent.Epoch && counted.Number >= _sent.Number)
            {
                _sent = null;
            }

            if (counted.Epoch > _epoch)
            {
                // This book is an old copy, or the clock was ahead when the last one began.
                (_epoch, _number) = (counted.Epoch + 1, 0);
                _sent = _sent is null ? null : Renumber(_sent);
                Save();
            }

            if (counted.Epoch == _epoch && counted.Number > _number)
            {
                // An old copy of the same book. Reports with the numbers in between would pass for counted.
                _number = counted.Number;
            }

            if (_sent is null && _open.Count > 0)
            {
                _sent = Renumber(new ReportTraffic { Continues = _isRest, Parts = { Take() } });
                _isRest = _open.Count == 1 && _open.ContainsKey((_sent.Parts[^1].Hour, false));
                Save();
            }

            return _sent?.Clone();
        }
    }

    private ReportTraffic Renumber(ReportTraffic report)
    {
        (report.Epoch, report.Number) = (_epoch, ++_number);
        return report;
    }

    // The oldest hours first, as many as fit into a report.
    private IEnumerable<TrafficPart> Take()
    {
        int room = TrafficCommands.MostUsers;
        for (int parts = 0; parts < TrafficCommands.MostParts && room > 0 && _open.Count > 0; parts++)
        {
            ((uint, bool) hour, TrafficHour open) = _open.First();
            yield return open.Take(hour, ref room);
            if (open.IsEmpty)
            {
                _open.Remove(hour);
            }
        }
    }

    private TrafficHour HourOf((uint, bool) hour) =>
        _open.TryGetValue(hour, out TrafficHour? open) ? open : _open[hour] = new TrafficHour();

    private void Save()
    {
        _save(new TrafficBookRecord { Epoch = _epoch, Number = _number, Sent = _sent, Open = { _open.Select(hour => hour.Value.ToPart(hour.Key, int.MaxValue)) } }.ToByteArray());
    }
}
