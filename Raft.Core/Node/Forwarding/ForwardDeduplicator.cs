using System.Collections;
using Raft.Core.Membership;

namespace Raft.Core.Node.Forwarding;

/// <summary>Recognises forwarded commands that a transport delivers twice. Used by the node's loop only.</summary>
internal sealed class ForwardDeduplicator
{
    /// <summary>The low bits of a command's number count; the high bits are random for each start of the sender.</summary>
    public const int CounterBits = 32;

    private const int WindowSize = 8192;
    private const int MaxWindows = 256;

    private readonly Dictionary<(NodeId Peer, ulong Process), Window> _windows = [];
    private long _uses;

    /// <summary>False for a number that was seen before, or is too old to tell.</summary>
    public bool IsNew(NodeId peer, ulong number)
    {
        (NodeId, ulong) sender = (peer, number >> CounterBits);
        if (!_windows.TryGetValue(sender, out Window? window))
        {
            if (_windows.Count >= MaxWindows)
            {
                _windows.Remove(_windows.MinBy(static known => known.Value.LastUse).Key);
            }

            _windows.Add(sender, window = new Window(number));
        }

        window.LastUse = ++_uses;
        return window.Add(number);
    }

    private sealed class Window(ulong highest)
    {
        private readonly BitArray _seen = new(WindowSize);
        private ulong _highest = highest;

        public long LastUse { get; set; }

        public bool Add(ulong number)
        {
            for (ulong behind = 0; number > _highest && behind < Math.Min(number - _highest, WindowSize); behind++)
            {
                _seen[(int)((number - behind) % WindowSize)] = false;
            }

            _highest = Math.Max(_highest, number);
            int slot = (int)(number % WindowSize);
            if (_highest - number >= WindowSize || _seen[slot])
            {
                return false;
            }

            return _seen[slot] = true;
        }
    }
}
