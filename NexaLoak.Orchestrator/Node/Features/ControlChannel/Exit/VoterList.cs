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
    /// <summary>The list's file in the data directory.</summary>
    public const string FileName = "voters.json";

    private readonly string _file;
    private ImmutableArray<KnownVoter> _voters;
    private ImmutableArray<KnownVoter> _saved;

    /// <param name="dataDirectory">The data folder.</param>
    /// <param name="configured">The voters of the configuration.</param>
    /// <param name="files">Sets a corrupt list aside; the configured voters are then used.</param>
    public VoterList(string dataDirectory, IEnumerable<KnownVoter> configured, AuxiliaryFiles files)
    {
        _file = Path.Combine(dataDirectory, FileName);
        _voters = _saved = files.Read(_file, Parse) is { Length: > 0 } saved ? [.. saved] : [.. configured];
    }

    /// <summary>The voters.</summary>
    public ImmutableArray<KnownVoter> Current => _voters;

    /// <summary>Reads the saved list without changing anything; empty if there is none.</summary>
    /// <exception cref="OperatorException">It can't be read.</exception>
    public static IReadOnlyList<KnownVoter> ReadSaved(string dataDirectory)
    {
        string file = Path.Combine(dataDirectory, FileName);
        try
        {
            return File.Exists(file) ? Parse(File.ReadAllBytes(file)) : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or FormatException or ArgumentException)
        {
            throw new OperatorException($"{file} can't be read: {error.Message} The node sets a corrupt list aside when it starts.", error);
        }
    }

    /// <summary>Takes in a newer list, in memory only: a full disk must not end the session that brings it.</summary>
    public void Set(IEnumerable<KnownVoter> voters)
    {
        ImmutableArray<KnownVoter> next = [.. voters];
        if (!next.IsEmpty && !next.SequenceEqual(_voters))
        {
            ImmutableInterlocked.InterlockedExchange(ref _voters, next);
        }
    }

    /// <summary>Writes the list to the disk if it has changed. Not thread-safe.</summary>
    public void Save()
    {
        ImmutableArray<KnownVoter> next = _voters;
        if (next == _saved)
        {
            return;
        }

        PrivateFile.Replace(_file, Format(next));
        _saved = next;
    }

    /// <summary>The content of the file.</summary>
    public static string Format(IEnumerable<KnownVoter> voters) => JsonSerializer.Serialize(
        [.. voters.Select(voter => new Entry(voter.Name, voter.RaftId, voter.Place.ToString()))], Json.Default.EntryArray);

    private static KnownVoter[] Parse(byte[] content) =>
    [
        .. (JsonSerializer.Deserialize(content, Json.Default.EntryArray) ?? throw new JsonException("The list is null."))
            .Select(entry => new KnownVoter(entry.Name, entry.Id, IPEndPoint.Parse(entry.Fleet))),
    ];

    private sealed record Entry(string Name, ulong Id, string Fleet);

    [JsonSerializable(typeof(Entry[]))]
    private sealed partial class Json : JsonSerializerContext;
}
