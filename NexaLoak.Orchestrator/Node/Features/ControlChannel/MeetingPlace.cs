using System.Globalization;
using System.Net;
using DnsClient;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>
/// Where servers find the voters when none is left that they know: texts at a name in the fleet's zone that follows from the authority, and that nobody else can guess. Whoever
/// answers there has to show a certificate of the authority all the same.
/// </summary>
/// <param name="authorityFile">File with the certificate of the cluster's authority.</param>
/// <param name="zone">The configured zone.</param>
/// <param name="resolver">Who is asked; <c>null</c> for the system's resolvers.</param>
/// <param name="fleetNames">The fleet's names as far as they are known, the main one first.</param>
internal sealed class MeetingPlace(string authorityFile, string zone, IPEndPoint? resolver, Func<IReadOnlyList<string>> fleetNames)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The zones to look in. Only the DNS provider knows which end of the main name is its zone, so each is tried. The configured zone
    /// counts while the fleet has a name there.
    /// </summary>
    public static IEnumerable<string> ZonesFor(IReadOnlyList<string> names, string configured)
    {
        if (names.Count == 0 || DomainName.IsWithin(names[0], configured))
        {
            return [configured];
        }

        string[] labels = names[0].Split('.');
        IEnumerable<string> ends = Enumerable.Range(0, labels.Length - 1).Select(first => string.Join('.', labels[first..]));
        return names.Any(name => DomainName.IsWithin(name, configured)) ? ends.Append(configured) : ends;
    }

    /// <summary>The name in a zone.</summary>
    public string NameIn(string otherZone) => $"{LinkAuthority.Read(authorityFile).Names[0]}.{otherZone}";

    /// <summary>What a voter's text says.</summary>
    public static string Write(KnownVoter voter) => string.Create(CultureInfo.InvariantCulture, $"{voter.Name} {voter.RaftId} {voter.Place}");

    /// <summary>The voters that are named there; none when nobody answers.</summary>
    public async Task<IReadOnlyList<KnownVoter>> FindAsync(CancellationToken cancellationToken)
    {
        foreach (string candidate in ZonesFor(fleetNames(), zone))
        {
            if (await FindAsync(NameIn(candidate), cancellationToken).ConfigureAwait(false) is [_, ..] voters)
            {
                return voters;
            }
        }

        return [];
    }

    private async Task<IReadOnlyList<KnownVoter>> FindAsync(string name, CancellationToken cancellationToken)
    {
        LookupClientOptions options = resolver is null ? new LookupClientOptions() : new LookupClientOptions(resolver);
        options.Timeout = Patience;
        options.UseCache = false;
        try
        {
            IDnsQueryResponse answer = await new LookupClient(options)
                .QueryAsync(name, QueryType.TXT, cancellationToken: cancellationToken).ConfigureAwait(false);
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
