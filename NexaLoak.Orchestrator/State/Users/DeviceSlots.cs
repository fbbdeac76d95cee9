using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>One user's devices by hardware ID. It stays serialized, which takes a fraction of the memory.</summary>
internal sealed record DeviceSlots
{
    /// <summary>After this long without a request, a device's slot is free.</summary>
    public const long LapseMs = 7 * TimeSpan.MillisecondsPerDay;

    private readonly ByteString _record;

    private DeviceSlots(ByteString record) => _record = record;

    /// <summary>No device, and no refusal.</summary>
    public static DeviceSlots None { get; } = new(ByteString.Empty);

    /// <summary>Reads it from a snapshot, or stores a changed record.</summary>
    public static DeviceSlots From(HardwareIdsRecord? record) => record?.CalculateSize() > 0 ? new(record.ToByteString()) : None;

    /// <summary>Its part of a snapshot; <c>null</c> for <see cref="None"/>.</summary>
    public HardwareIdsRecord? ToRecord() => _record.IsEmpty ? null : HardwareIdsRecord.Parser.ParseFrom(_record);

    /// <summary>A copy without the devices that have lapsed.</summary>
    public HardwareIdsRecord At(long nowUnixMs) =>
        ToRecord() is { } stored
            ? new HardwareIdsRecord
            {
                Devices = { stored.Devices.Where(device => nowUnixMs - device.SeenUnixMs < LapseMs) },
                RefusedUnixMs = stored.RefusedUnixMs,
            }
            : new HardwareIdsRecord();

    /// <summary>Its part of the state hash.</summary>
    public ulong DigestAs(ulong user) => _record.IsEmpty ? 0 : RowDigest.Of(_record.Span, user);
}
