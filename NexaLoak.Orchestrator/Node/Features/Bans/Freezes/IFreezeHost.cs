namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>What the <see cref="FreezeController"/> needs of the kernel and the engine.</summary>
internal interface IFreezeHost
{
    /// <summary>As <see cref="TcpTable.ReadFrozen"/>.</summary>
    List<TcpConnection> ReadFrozen(Func<int, bool> isPublicPort);

    /// <summary>Runs the <see cref="ProbeRelay"/> until the result is disposed. <paramref name="watch"/> gets each of its tasks.</summary>
    IDisposable StartRelay(Action<Task> watch, CancellationToken cancellationToken);

    /// <summary>Leads the probes through the relay or past it, and returns whether the engine has answered.</summary>
    Task<bool> TryRouteAsync(bool isRelayed);
}
