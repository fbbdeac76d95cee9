using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>
/// Writes, reads and hashes a state without a second copy of its per-user tables in memory. A large state is a sequence of partial
/// snapshots. Protocol Buffers merges concatenated messages, so any parser reads them as the one of <see cref="FleetSnapshotCodec"/>.
/// </summary>
internal static class SnapshotParts
{
    // Decides how the state is hashed, so it must never change.
    private const int MaxUsersInOnePart = 1_000;
    private const int RowsPerPart = 100;

    /// <summary>The parts of a view's snapshot, each created when it is enumerated.</summary>
    public static IEnumerable<FleetSnapshot> Of(FleetView view)
    {
        FleetData fleet = view.Fleet;
        return !IsLarge(fleet)
            ? [FleetSnapshotCodec.Encode(view)]
            : Parts(fleet.Users.Users.Values.Select(user => user.ToRecord()), rows => new() { Users = new() { Users = { rows } } })
                .Concat(Parts(fleet.Devices.Records, rows => new() { Devices = new() { Devices = { rows } } }))
                .Concat(Parts(fleet.Traffic.UserRecords, rows => new() { Traffic = new() { Users = { rows } } }))
                .Concat(Parts(UserImports.Encode(fleet), rows => new() { ImportBaselines = { rows } }))
                .Prepend(WithoutRows(view));
    }

    /// <summary>Writes a view's snapshot.</summary>
    public static void Write(FleetView view, Stream content)
    {
        foreach (FleetSnapshot part in Of(view))
        {
            part.WriteTo(content);
        }
    }

    /// <summary>Reads a snapshot.</summary>
    /// <param name="content">The snapshot.</param>
    /// <param name="known">The users of the state that it replaces. Those that are unchanged are shared with it.</param>
    public static FleetView Read(Stream content, FleetUsers known)
    {
        PagedMap<string, FleetUser>.Editor users = FleetUsers.None.Users.Edit();
        PagedMap<ulong, UserTraffic>.Editor traffic = FleetTraffic.None.Users.Edit();
        PagedMap<ulong, ImportBaseline>.Editor baselines = FleetData.Empty.ImportBaselines.Edit();
        var snapshot = new FleetSnapshot();
        using var input = new CodedInputStream(content, leaveOpen: true);
        while (input.ReadTag() is not 0 and var tag)
        {
            MergeField(snapshot, tag, input);
            foreach (FleetUser user in (snapshot.Users?.Users ?? []).Select(FleetUser.From))
            {
                FleetUser kept = known.Users.TryGetValue(user.Name, out FleetUser? old) && old == user ? old : user;
                users.Set(kept.Name, kept);
            }

            foreach (UserTrafficRecord row in snapshot.Traffic?.Users ?? [])
            {
                traffic.Set(row.User, UserTraffic.From(row));
            }

            foreach (ImportBaselineRecord row in snapshot.ImportBaselines)
            {
                baselines.Set(row.Key, ImportBaseline.From(row));
            }

            snapshot.ImportBaselines.Clear();
            snapshot.Users?.Users.Clear();
            snapshot.Traffic?.Users.Clear();
        }

        FleetData fleet = FleetSnapshotCodec.Decode(snapshot).Fleet with { ImportBaselines = baselines.Commit() };
        return new FleetView(
            snapshot.AppliedIndex,
            fleet with
            {
                Users = fleet.Users with { Users = users.Commit() },
                Traffic = fleet.Traffic with { Users = traffic.Commit() },
            }
        );
    }

    /// <summary>SHA-256 of the snapshot. In a large state, the digests of the per-user tables take the place of their rows.</summary>
    public static byte[] Hash(FleetView view)
    {
        FleetData fleet = view.Fleet;
        byte[] digests = Varints.Pack([
            fleet.Users.Users.Digest,
            fleet.Devices.Devices.Digest,
            fleet.Traffic.Users.Digest,
            fleet.ImportBaselines.Digest,
        ]);
        return SHA256.HashData(
            IsLarge(fleet) ? [.. WithoutRows(view).ToByteArray(), .. digests] : FleetSnapshotCodec.Encode(view).ToByteArray()
        );
    }

    // While earlier versions may be running, all nodes must compute the hash that those do.
    private static bool IsLarge(FleetData fleet) =>
        Math.Max(fleet.Users.Users.Count, fleet.ImportBaselines.Count) > MaxUsersInOnePart && UserAdministration.IsEnabled(fleet);

    private static IEnumerable<FleetSnapshot> Parts<TRow>(IEnumerable<TRow> rows, Func<TRow[], FleetSnapshot> wrap) =>
        rows.Chunk(RowsPerPart).Select(wrap);

    private static FleetSnapshot WithoutRows(FleetView view) =>
        FleetSnapshotCodec.Encode(
            new FleetView(
                view.AppliedIndex,
                view.Fleet with
                {
                    Users = FleetUsers.None with { NumbersGiven = view.Fleet.Users.NumbersGiven },
                    ImportBaselines = FleetData.Empty.ImportBaselines,
                    Devices = view.Fleet.Devices with { Devices = FleetDevices.None.Devices },
                    Traffic = view.Fleet.Traffic with { Users = FleetTraffic.None.Users },
                }
            )
        );

    private static void MergeField(FleetSnapshot snapshot, uint tag, CodedInputStream input)
    {
        byte[] value = WireFormat.GetTagWireType(tag) switch
        {
            WireFormat.WireType.Varint => Varints.Pack([input.ReadUInt64()]),
            WireFormat.WireType.Fixed32 => BitConverter.GetBytes(input.ReadFixed32()),
            WireFormat.WireType.Fixed64 => BitConverter.GetBytes(input.ReadFixed64()),
            _ => WithLength(input.ReadBytes()),
        };
        snapshot.MergeFrom((byte[])[.. Varints.Pack([tag]), .. value]);

        static byte[] WithLength(ByteString bytes) => [.. Varints.Pack([(ulong)bytes.Length]), .. bytes.Span];
    }
}
