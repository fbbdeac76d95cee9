using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>Where the voters are, as they said last. It is on the disk too: those that the configuration names may all have been replaced by the next start.</summary>
internal sealed partial class VoterList
{
    private readonly string _file;
    private ImmutableArray<KnownVoter> _voters;

    /// <param name="dataDirectory">The data folder.</param>
    /// <param name="configured">The voters of the configuration.</param>
    /// <param name="files">Sets a corrupt list aside; the configured voters are then used.</param>
    public VoterList(string dataDirectory, IEnumerable<KnownVoter> configured, AuxiliaryFiles files)
    {
        _file = Path.Combine(dataDirectory, "voters.json");
        _voters = files.Read(_file, Parse) is { Length: > 0 } saved ? [.. saved] : [.. configured];
    }

    /// <summary>The voters.</summary>
    public ImmutableArray<KnownVoter> Current => _voters;

    /// <summary>Takes in a newer list.</summary>
    public void Set(IEnumerable<KnownVoter> voters)
    {
        ImmutableArray<KnownVoter> next = [.. voters];
        if (next.IsEmpty || next.SequenceEqual(_voters))
        {
            return;
        }

        PrivateFile.Replace(_file, JsonSerializer.Serialize([.. next.Select(voter => new Entry(voter.Name, voter.RaftId, voter.Place.ToString()))], Json.Default.EntryArray));
        ImmutableInterlocked.InterlockedExchange(ref _voters, next);
    }

    private static KnownVoter[] Parse(byte[] content) =>
    [
        .. (JsonSerializer.Deserialize(content, Json.Default.EntryArray) ?? throw new JsonException("The list is null."))
            .Select(entry => new KnownVoter(entry.Name, entry.Id, IPEndPoint.Parse(entry.Fleet))),
    ];

    private sealed record Entry(string Name, ulong Id, string Fleet);

    [JsonSerializable(typeof(Entry[]))]
    private sealed partial class Json : JsonSerializerContext;
}
