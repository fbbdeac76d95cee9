namespace NexaLoak.Orchestrator.Providers.Dns;

/// <summary>
/// The address records of one served name at the DNS provider. All calls are idempotent: what is already so counts as done. Failures are
/// <see cref="DnsException"/>s, which say whether another try can help.
/// </summary>
internal interface IServiceDomain
{
    /// <summary>The full name.</summary>
    string Name { get; }

    /// <summary>Time to live of the records that are made here, in seconds.</summary>
    int TtlSeconds { get; }

    /// <summary>Whether the provider answers with its own addresses, and passes requests on to those of the records.</summary>
    bool IsProxied => false;

    /// <summary>All A and AAAA records of the name, ours and others', in the provider's order.</summary>
    Task<IReadOnlyList<DomainRecord>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Adds a record for <paramref name="address"/>.</summary>
    Task AssignAsync(string address, RecordOwner owner, CancellationToken cancellationToken);

    /// <summary>Changes a record that <see cref="ListAsync"/> returned in place, so that it is as if <see cref="AssignAsync"/> had made it.</summary>
    /// <param name="record">The record, ours or not.</param>
    /// <param name="owner">Whose it is from now on. What was written at it gets lost.</param>
    /// <param name="cancellationToken">Ends the call; the change may or may not have happened.</param>
    Task AmendAsync(DomainRecord record, RecordOwner owner, CancellationToken cancellationToken);

    /// <summary>Deletes a record that <see cref="ListAsync"/> returned.</summary>
    /// <param name="record">The record; its <see cref="DomainRecord.Owner"/> is not <c>null</c>.</param>
    /// <param name="term">Raft term of the leader that deletes, sent along for the provider's log.</param>
    /// <param name="cancellationToken">Ends the call; the deletion may or may not have happened.</param>
    Task UnassignAsync(DomainRecord record, ulong term, CancellationToken cancellationToken);
}
