namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>The Unix sockets between a server's engine, node and site. Each is empty if the server lacks it.</summary>
/// <param name="LocalId">Tells its abstract sockets from those of other nodes on the machine.</param>
/// <param name="Page">The node's probe page.</param>
/// <param name="Users">The engine's API.</param>
/// <param name="Gate">The node's subscriptions.</param>
/// <param name="Site">The site, with TLS.</param>
/// <param name="SiteHttp">The site, without TLS.</param>
/// <param name="Directory">The node's runtime directory.</param>
internal sealed record ServerSockets(
    string LocalId,
    string Page,
    string Users,
    string Gate,
    string Site,
    string SiteHttp,
    string Directory
);
