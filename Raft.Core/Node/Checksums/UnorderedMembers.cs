using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace Raft.Core.Node.Checksums;

/// <summary>
/// The members of a typed state that one program has put in different orders, usually by copying a hash table. Their order says nothing
/// about an update. Checksums carry this knowledge to the other replicas and to the next start. Thread-safe.
/// </summary>
internal sealed partial class UnorderedMembers(ILogger logger)
{
    private readonly ILogger _logger = logger;
    private ImmutableHashSet<string> _paths = [];
    private ImmutableHashSet<string> _logged = [];

    public ImmutableHashSet<string> Paths => Volatile.Read(ref _paths);

    /// <summary>Merges what the checksum and this node know, in both directions.</summary>
    public void Share(StateChecksum? checksum)
    {
        if (checksum is not null)
        {
            ImmutableInterlocked.Update(ref _paths, static (paths, more) => paths.Union(more), checksum.Unordered);
            checksum.Unordered = Paths;
        }
    }

    /// <summary>Learns from two checksums at the same index, if the same program has computed them.</summary>
    /// <param name="first">Receives the result.</param>
    /// <param name="second">Receives it too.</param>
    /// <param name="areServed">Both replicas serve. Builds of one version then count as the same program.</param>
    public void Learn(StateChecksum? first, StateChecksum? second, bool areServed)
    {
        if (first?.Members is null || second?.Members is null)
        {
            return;
        }

        if (first.Program == second.Program || (areServed && first.Format == second.Format))
        {
            foreach (string path in first.Members.FindReordered(second.Members).Where(_ => first.HasValuesOf(second)))
            {
                ImmutableInterlocked.Update(ref _paths, paths => paths.Add(path));
                if (ImmutableInterlocked.Update(ref _logged, paths => paths.Add(path)))
                {
                    LogUnordered(path);
                }
            }
        }

        Share(first);
        Share(second);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The order of {Member} differs between processes, so it is no longer compared. Sort what Apply copies from a hash table"
    )]
    private partial void LogUnordered(string member);
}
