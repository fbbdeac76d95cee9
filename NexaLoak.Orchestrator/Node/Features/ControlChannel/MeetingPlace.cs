using System.Globalization;
using System.Net;
using DnsClient;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>
/// Where servers find the voters when none is left that they know: texts at a name in the fleet's zone that follows from the authority, and that nobody else can guess. Whoever
/// answers there has to show a certificate of the authority all the same.
/// </summary>
/// <param name="authorityFile">File with the certificate of the cluster's authority.</param>
/// <param name="zone">The zone.</param>
/// <param name="resolver">Who is asked; <c>null</c> for the system's resolvers.</param>
internal sealed class MeetingPlace(string authorityFile, string zone, IPEndPoint? resolver)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>The name.</summary>
    public string Name => NameIn(zone);

    /// <summary>The name for a server that is configured with another zone.</summary>
    public string NameIn(string otherZone) => $"{LinkAuthority.Read(authorityFile).Names[0]}.{otherZone}";

    /// <summary>What a voter's text says.</summary>
    public static string Write(KnownVoter voter) => string.Create(CultureInfo.InvariantCulture, $"{voter.Name} {voter.RaftId} {voter.Place}");

    /// <summary>The voters that are named there; none when nobody answers.</summary>
    public async Task<IReadOnlyList<KnownVoter>> FindAsync(CancellationToken cancellationToken)
    {
        LookupClientOptions options = resolver is null ? new LookupClientOptions() : new LookupClientOptions(resolver);
        options.Timeout = Patience;
        options.UseCache = false;
        try
        {
            IDnsQueryResponse answer = await new LookupClient(options).QueryAsync(Name, QueryType.TXT, cancellationToken: cancellationToken).ConfigureAwait(false);
            return [.. answer.Answers.TxtRecords().Select(record => Read(string.Concat(record.Text))).OfType<KnownVoter>()];
        }
        catch (DnsResponseException)
        {
            return [];
        }
    }

    private static KnownVoter? Read(string text) => text.Split(' ') is [var name, var id, var place]
        && ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out ulong raftId) && IPEndPoint.TryParse(place, out IPEndPoint? end) ? new KnownVoter(name, raftId, end) : null;
}
