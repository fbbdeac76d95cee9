namespace NexaLoak.Orchestrator.Features;

/// <summary>Makes tokens with which servers join the fleet.</summary>
internal interface IJoinTokens
{
    /// <summary>Lets one server join that shows the token.</summary>
    /// <param name="name">The only name that it may have; empty for any.</param>
    /// <param name="address">The only address that it may have; empty for any.</param>
    /// <param name="validity">How long it has for that.</param>
    /// <param name="secret">What the token holds: the same one makes the same token, which its server can use again. <c>null</c> for a new one.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">The fleet does not take it.</exception>
    Task<string> MakeAsync(string name, string address, TimeSpan validity, byte[]? secret, CancellationToken cancellationToken);
}
