using System.Net;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Adds the checks of a server's paths to what <see cref="InboundReader"/> has found.</summary>
internal static class PathReader
{
    /// <summary>Adds each path to one of the two lists.</summary>
    public static void Add(List<CheckedInbound> checks, List<CheckResult> skipped, PublishedPaths paths, string user, bool isXray)
    {
        foreach (ClientServer entry in paths.Entries)
        {
            if (checks.Count + skipped.Count >= InboundReader.MaxInbounds)
            {
                skipped.Add(new CheckResult(entry.CheckName, "", CheckStage.Unchecked, "this and later paths exceed the limit"));
                return;
            }

            CheckedInbound? inbound = checks.Find(check => check.Name == entry.Source.Inbound);
            if (WhyUntested(entry, inbound, paths, isXray) is { } reason)
            {
                skipped.Add(new CheckResult(entry.CheckName, "", CheckStage.Unchecked, reason));
                continue;
            }

            // An inbound on a Unix socket, or with the PROXY protocol, is checked through its proxy.
            skipped.RemoveAll(result => result.Inbound == entry.Source.Inbound);
            IPEndPoint port = entry.IsProxied ? new IPEndPoint(paths.Proxy, entry.Port) : inbound!.EndPoint;
            ClientServer local = entry with { Host = port.Address.ToString(), Port = port.Port, Id = user };
            checks.Add(
                new CheckedInbound(entry.CheckName, port, XrayOutbound.Of(local, tag: ""))
                {
                    IsPath = true,
                    PathId = entry.Source.Number > 1 ? entry.Source.ToId() : null,
                    MayBeTranslated = entry.IsProxied && paths.IsBehindNat,
                    IsReserve = entry.IsReserve,
                    IsDatagram = entry.IsDatagram,
                    ServerName = entry.Security == "none" ? null : entry.ServerName,
                    RealityTarget = entry.Security == "reality" ? inbound?.RealityTarget ?? entry.ServerName : null,
                    Certificates = inbound?.Certificates ?? [],
                }
            );
        }
    }

    // Another address may lead to any server, and only this one knows its check user.
    private static string? WhyUntested(ClientServer entry, CheckedInbound? inbound, PublishedPaths paths, bool isXray) =>
        entry switch
        {
            { HasFixedHost: true } => $"it leads through {entry.Host}",
            { IsProxied: false } => inbound is null ? "its inbound is not checked" : null,
            { IsDatagram: true } => "it leads through a UDP proxy",
            _ => isXray && InboundReader.IsPlaintext(entry, paths.Proxy) ? InboundReader.PlaintextRefusal : null,
        };
}
