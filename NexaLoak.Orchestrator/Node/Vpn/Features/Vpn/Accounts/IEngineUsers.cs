namespace NexaLoak.Orchestrator.Features.Vpn.Accounts;

/// <summary>A connection to the user API of a running engine.</summary>
internal interface IEngineUsers : IDisposable
{
    /// <summary>Makes one change. Making it twice does no harm.</summary>
    /// <exception cref="Grpc.Core.RpcException">The engine does not answer in time, or refuses the change.</exception>
    Task ApplyAsync(UserChange change, TimeSpan timeout, CancellationToken cancellationToken);
}
