namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>The names for which a server's site answers.</summary>
/// <param name="Served">The fleet's names.</param>
/// <param name="IsHidden">Whether this is a private server, which shows them only to itself.</param>
/// <param name="AdminCertificate">The file with the admin name's certificate and key; empty for none.</param>
internal sealed record SiteNames(IReadOnlyList<string> Served, bool IsHidden, string AdminCertificate);
