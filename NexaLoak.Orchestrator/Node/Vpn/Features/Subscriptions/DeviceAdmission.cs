using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Decides on a voter which devices get a user's servers, and keeps what the state has yet to hear. Thread-safe.</summary>
/// <remarks>
/// A new device waits briefly for the log, so that all servers agree at once. Without a leader, each voter gives out the free slots
/// itself, and a device that then loses in the log is refused at its next update.
/// </remarks>
internal sealed partial class DeviceAdmission(FleetState state, FleetRequests requests, TimeProvider time, ILogger<DeviceAdmission> logger)
{
    // The stored time of a known device or of a refusal may be this old, so that repeated requests add nothing to the log.
    private const long RefreshMs = 10 * TimeSpan.MillisecondsPerMinute;

    // An exit node that has an answer in its cache waits only 2 s for a voter.
    private static readonly TimeSpan RegistrationTimeout = TimeSpan.FromSeconds(1.5);

    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, List<Pending>> _pending = [];

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Decides about an app's request, and gives a new device a free slot.</summary>
    public async Task<DeviceVerdict> AdmitAsync(FleetUser user, SubscriptionQuery query, CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (query.Device.Id.Length == 0 || !HardwareIds.CountFor(fleet, user))
        {
            return HardwareIds.AreRequired(fleet, user) ? DeviceVerdict.IdMissing : DeviceVerdict.Admitted;
        }

        byte[] salted = HMACSHA256.HashData(Encoding.UTF8.GetBytes(user.Id), Encoding.UTF8.GetBytes(query.Device.Id));
        var device = new HardwareIdRecord
        {
            Hash = BinaryPrimitives.ReadUInt64BigEndian(salted),
            App = UserAgent.Parse(query.Agent).Product,
            Model = FleetRules.ToText(query.Device.Model, HardwareIds.MaxNameLength),
        };
        (DeviceVerdict verdict, Pending? added) = Decide(user, device);
        if (added is null || !await TryRegisterAsync(added.Fetch, cancellationToken).ConfigureAwait(false))
        {
            return verdict;
        }

        lock (_gate)
        {
            _pending.GetValueOrDefault(user.Number)?.Remove(added);
        }

        return HardwareIds.Of(state.View.Fleet, user, Now).Devices.Any(one => one.Hash == device.Hash)
            ? verdict
            : DeviceVerdict.LimitReached;
    }

    /// <summary>The next report; <c>null</c> if there is nothing new. A new device is repeated until the state has decided.</summary>
    public ReportHardwareIds? NextReport()
    {
        var report = new ReportHardwareIds();
        lock (_gate)
        {
            FleetData fleet = state.View.Fleet;
            foreach ((ulong number, List<Pending> entries) in _pending)
            {
                FleetUser? user = fleet.Users.ByNumber.GetValueOrDefault(number);
                entries.RemoveAll(entry => user is null || IsSettled(entry, user, fleet));
                if (report.Fetches.Count + entries.Count <= HardwareIds.MaxPerReport)
                {
                    report.Fetches.AddRange(entries.Select(entry => entry.Fetch));
                    entries.RemoveAll(entry => !entry.Fetch.IsNew);
                }

                if (entries.Count == 0)
                {
                    _pending.Remove(number);
                }
            }
        }

        return report.Fetches.Count == 0 ? null : report;
    }

    private bool IsSettled(Pending entry, FleetUser user, FleetData fleet) =>
        entry.Salt != user.Id
        || !HardwareIds.CountFor(fleet, user)
        || (
            entry.Fetch.IsNew
            && HardwareIds.Of(fleet, user, Now).Devices is var stored
            && (stored.Count >= user.Devices || stored.Any(device => device.Hash == entry.Fetch.Device.Hash))
        );

    private (DeviceVerdict Verdict, Pending? Added) Decide(FleetUser user, HardwareIdRecord device)
    {
        lock (_gate)
        {
            HardwareIdsRecord slots = HardwareIds.Of(state.View.Fleet, user, Now);
            IEnumerable<ulong> waiting =
                from entry in _pending.GetValueOrDefault(user.Number) ?? []
                where entry.Fetch.IsNew && entry.Salt == user.Id
                select entry.Fetch.Device.Hash;
            ulong[] holders = [.. slots.Devices.Select(one => one.Hash).Union(waiting).Take((int)user.Devices)];
            if (holders.Contains(device.Hash))
            {
                if (Now - slots.Devices.FirstOrDefault(one => one.Hash == device.Hash)?.SeenUnixMs >= RefreshMs)
                {
                    Note(user, new HardwareIdFetch { User = user.Number, Device = device });
                }

                return (DeviceVerdict.Admitted, null);
            }

            if (holders.Length < user.Devices)
            {
                return (
                    DeviceVerdict.Admitted,
                    Note(
                        user,
                        new HardwareIdFetch
                        {
                            User = user.Number,
                            Device = device,
                            IsNew = true,
                        }
                    )
                );
            }

            if (Now - slots.RefusedUnixMs >= RefreshMs)
            {
                Note(user, new HardwareIdFetch { User = user.Number });
            }

            return (DeviceVerdict.LimitReached, null);
        }
    }

    private Pending Note(FleetUser user, HardwareIdFetch fetch)
    {
        List<Pending> entries = _pending[user.Number] = _pending.GetValueOrDefault(user.Number) ?? [];
        entries.RemoveAll(entry => entry.Fetch.Device?.Hash == fetch.Device?.Hash);
        entries.Add(new Pending(fetch, user.Id));
        return entries[^1];
    }

    private async Task<bool> TryRegisterAsync(HardwareIdFetch fetch, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(RegistrationTimeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var command = new Command { ReportHardwareIds = new ReportHardwareIds { Fetches = { fetch } } };
            await requests.SendAsync(command, RegistrationTimeout, end.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception error)
            when (error is OperatorException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            LogPostponed(error.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Debug, "A new device is admitted now, and registered with the next report: {Reason}")]
    private partial void LogPostponed(string reason);

    private sealed record Pending(HardwareIdFetch Fetch, string Salt);
}
