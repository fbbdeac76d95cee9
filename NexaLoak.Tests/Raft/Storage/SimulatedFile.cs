namespace NexaLoak.Tests.Storage;

/// <summary>
/// A file of a <see cref="SimulatedDisk"/>: what was written, and what of it a sync made durable, by sector. What a failed sync did not bring to the disk is
/// taken for written from then on, as Linux does: it can be read, and no later sync covers it unless it is written again.
/// </summary>
internal sealed class SimulatedFile(byte[] content)
{
    private const int SectorBytes = 512;

    private readonly Lock _gate = new();
    private readonly HashSet<int> _dirty = [];
    private byte[] _durable = [.. content];
    private long _discarded;

    public byte[] Content { get; private set; } = content;

    /// <summary>Bytes that it takes on the disk.</summary>
    public long Room => Content.Length - _discarded;

    public void Read(long offset, Span<byte> into)
    {
        lock (_gate)
        {
            into.Clear();
            if (offset < Content.Length)
            {
                Content.AsSpan((int)offset, (int)Math.Min(into.Length, Content.Length - offset)).CopyTo(into);
            }
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            if (offset + bytes.Length > Content.Length)
            {
                byte[] grown = new byte[offset + bytes.Length];
                Content.CopyTo(grown, 0);
                Content = grown;
            }

            bytes.CopyTo(Content.AsSpan((int)offset));
            for (long sector = offset / SectorBytes; sector * SectorBytes < offset + bytes.Length; sector++)
            {
                if (IsDurable((int)sector))
                {
                    _dirty.Remove((int)sector);
                }
                else
                {
                    _dirty.Add((int)sector);
                }
            }
        }
    }

    public void Sync()
    {
        lock (_gate)
        {
            Array.Resize(ref _durable, Content.Length);
            foreach (int sector in _dirty)
            {
                CopySector(sector, _durable);
            }

            _dirty.Clear();
        }
    }

    /// <summary>A sync that fails, when a part has reached the disk.</summary>
    /// <param name="reached">Draws the part; if not given, it is none.</param>
    public void FailSync(Random? reached)
    {
        lock (_gate)
        {
            _dirty.RemoveWhere(_ => reached is null || reached.Next(2) == 0);
            Sync();
        }
    }

    /// <summary>The system gives up the memory of the file, short of what it has yet to write: the rest is read from the disk again.</summary>
    public void GiveUpMemory()
    {
        lock (_gate)
        {
            byte[] left = new byte[Content.Length];
            _durable.CopyTo(left, 0);
            foreach (int sector in _dirty)
            {
                CopySector(sector, left);
            }

            Content = left;
        }
    }

    /// <summary>Gives back the room of the first bytes. A crash leaves each of their sectors as it was, or as zeros.</summary>
    public void Discard(long length)
    {
        Write(0, new byte[length]);
        _discarded = length;
    }

    public byte[] AfterPowerCut(Random random)
    {
        lock (_gate)
        {
            byte[] left = new byte[random.Next(2) == 0 ? _durable.Length : Content.Length];
            _durable.CopyTo(left, 0);
            foreach (int sector in _dirty.Order().Where(_ => random.Next(2) == 0))
            {
                CopySector(sector, left);
            }

            return left;
        }
    }

    /// <summary>Every content that a loss of power can leave now.</summary>
    public IReadOnlyList<byte[]> AfterEveryPowerCut()
    {
        lock (_gate)
        {
            int[] dirty = [.. _dirty.Order()];
            var left = new List<byte[]>();
            foreach (int length in new[] { _durable.Length, Content.Length }.Distinct())
            {
                for (int kept = 0; kept < 1 << dirty.Length; kept++)
                {
                    byte[] content = new byte[length];
                    _durable.AsSpan(0, Math.Min(length, _durable.Length)).CopyTo(content);
                    foreach (int sector in dirty.Where((_, place) => (kept >> place & 1) == 1))
                    {
                        CopySector(sector, content);
                    }

                    left.Add(content);
                }
            }

            return left;
        }
    }

    /// <summary>Makes the file shorter, as damage does.</summary>
    public void Cut(int length) => Content = Content[..length];

    private bool IsDurable(int sector)
    {
        int at = sector * SectorBytes;
        int end = Math.Min(at + SectorBytes, Content.Length);
        return end <= _durable.Length && Content.AsSpan(at..end).SequenceEqual(_durable.AsSpan(at..end));
    }

    private void CopySector(int sector, byte[] into)
    {
        int at = sector * SectorBytes;
        int bytes = Math.Min(SectorBytes, into.Length - at);
        if (bytes > 0)
        {
            Content.AsSpan(at, bytes).CopyTo(into.AsSpan(at));
        }
    }
}
