namespace NexaLoak.Orchestrator.Providers.Dns;

/// <summary>Text records of the fleet: what a certificate authority wants to see, and where servers find the voters.</summary>
internal interface ITextRecords
{
    /// <summary>All texts at a name. The provider's API answers, so no resolver's cache delays them.</summary>
    /// <exception cref="DnsException">The provider did not list them.</exception>
    Task<IReadOnlyList<string>> ReadAsync(string name, CancellationToken cancellationToken);

    /// <summary>Lets a name have these texts of ours, and no others. Other people's stay.</summary>
    /// <param name="name">The full name.</param>
    /// <param name="purpose">What they are for, in a word: records for something else stay.</param>
    /// <param name="texts">The texts; none to take all of ours away.</param>
    /// <param name="cancellationToken">Ends the calls; some of the changes may have happened.</param>
    /// <exception cref="DnsException">The provider did not do it.</exception>
    Task SetAsync(string name, string purpose, IReadOnlyCollection<string> texts, CancellationToken cancellationToken);
}
