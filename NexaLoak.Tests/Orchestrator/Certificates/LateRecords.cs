using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.Providers;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>TXT records that stay out of the emulated zone for a while, with the skipping clock that measures it.</summary>
internal sealed class LateRecords(ITextRecords records, EmulatedZone zone, TimeSpan delay) : TimeProvider, ITextRecords
{
    private readonly SkippingTimeProvider _clock = new();
    private EmulatedRecord[] _hidden = [];

    public override long TimestampFrequency => _clock.TimestampFrequency;

    public override long GetTimestamp() => _clock.GetTimestamp();

    public Task<IReadOnlyList<string>> ReadAsync(string name, CancellationToken cancellationToken) =>
        records.ReadAsync(name, cancellationToken);

    public async Task SetAsync(string name, string purpose, IReadOnlyCollection<string> texts, CancellationToken cancellationToken)
    {
        await records.SetAsync(name, purpose, texts, cancellationToken);
        _hidden = [.. zone.Records];
        ChangeHidden((transaction, record) => transaction.Remove(record));
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (_clock.Elapsed >= delay)
        {
            ChangeHidden((transaction, record) => transaction.Add(record));
            _hidden = [];
        }

        return _clock.CreateTimer(callback, state, dueTime, period);
    }

    private void ChangeHidden(Action<ZoneTransaction, EmulatedRecord> change) =>
        zone.Change(transaction =>
        {
            Array.ForEach(_hidden, record => change(transaction, record));
            return true;
        });
}
