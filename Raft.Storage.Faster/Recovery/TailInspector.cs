using System.Buffers.Binary;
using Raft.Storage.Faster.Disk;
using Raft.Storage.Faster.Format;

namespace Raft.Storage.Faster.Recovery;

/// <summary>
/// Classifies the bytes after the last valid commit. Either they are an unacknowledged commit that a crash interrupted, which can be
/// discarded, or they were durable and are now corrupt, and may include an acknowledged entry.
/// </summary>
/// <remarks>
/// They were durable if a record of a later commit follows, because each commit is synced before the next is written; or if the commit is
/// complete with no sector missing, because an interrupted write omits sectors or stops early. The one case that cannot be detected is a
/// disk that loses whole sectors of the last commit before a crash, after it has confirmed them.
/// </remarks>
internal sealed class TailInspector
{
    private readonly SegmentFiles _files;
    private readonly PageReader _pages;
    private readonly Checkpoint _last;
    private readonly uint _salt;
    private readonly long _filesEnd;

    private TailInspector(SegmentFiles files, in Checkpoint last, uint salt)
    {
        _files = files;
        _pages = new PageReader(files);
        _last = last;
        _salt = salt;
        _filesEnd = (long)files.End << files.Geometry.SegmentBits;
    }

    /// <summary>
    /// Returns the number of bytes between the last valid commit and the end of the written data; 0 if nothing follows. They are an
    /// interrupted commit or, if they were durable, <paramref name="damage"/>.
    /// </summary>
    public static long Inspect(SegmentFiles files, in Checkpoint last, uint salt, out StorageFinding? damage)
    {
        damage = null;
        var inspector = new TailInspector(files, last, salt);
        long end = inspector.FindEnd(out bool sectorMissing);
        if (end == last.Until)
        {
            inspector._pages.Release();
            return 0;
        }

        if (inspector.FindLaterCommit(end) is long later)
        {
            damage = inspector.Damaged($"a later record is at {files.Describe(later)}");
        }
        else if (!sectorMissing && inspector.EndsWhole(end))
        {
            damage = inspector.Damaged($"the commit after it is complete up to {files.Describe(end)}");
        }

        inspector._pages.Release();
        return end - last.Until;
    }

    private StorageFinding Damaged(string evidence) => StorageFinding.Damage(
        _files.PathOf(_last.Until),
        _files.OffsetOf(_last.Until),
        $"The log is damaged after index {_last.LastIndex}: a record at or after {_files.Describe(_last.Until)} is not what was written, "
        + $"and {evidence}.");

    /// <summary>The address after the last nonzero byte, and whether a sector before it is all zeros.</summary>
    private long FindEnd(out bool sectorMissing)
    {
        long end = _last.Until;
        long emptySince = -1;
        sectorMissing = false;
        for (long address = _last.Until; address < _filesEnd;)
        {
            long next = Math.Min((address | (SegmentDevice.SectorBytes - 1)) + 1, _filesEnd);
            ReadOnlySpan<byte> sector = _pages.From(address)[..(int)(next - address)];
            int lastByte = sector.LastIndexOfAnyExcept((byte)0);
            if (lastByte >= 0)
            {
                sectorMissing |= emptySince >= 0;
                end = address + lastByte + 1;
            }
            else if (emptySince < 0)
            {
                emptySince = address;
            }

            address = next;
        }

        return end;
    }

    private long? FindLaterCommit(long end)
    {
        for (long address = _last.Until; address < end; address += sizeof(int))
        {
            ReadOnlySpan<byte> bytes = _pages.From(address);
            if (BinaryPrimitives.ReadUInt32LittleEndian(bytes) != 0 && CommitAt(bytes, address) > _last.Commit + 1)
            {
                return address;
            }
        }

        return null;
    }

    /// <summary>Number of the commit to which a valid record at <paramref name="address"/> belongs; 0 when there is none.</summary>
    private ulong CommitAt(ReadOnlySpan<byte> bytes, long address)
    {
        if (CommitRecord.TryDecode(bytes, address, _salt, out _, out RecordStamp stamp))
        {
            return stamp.Commit;
        }

        return EntryRecord.TryDecode(bytes, _salt, out DecodedEntry entry) ? entry.Stamp.Commit : 0;
    }

    private bool EndsWhole(long end)
    {
        long from = Math.Max(end - sizeof(ulong), _files.Geometry.PageStart(end - 1));
        return CommitRecord.EndsWithMark(_pages.From(from)[..(int)(end - from)]);
    }
}
