using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up.Panels;
using NexaLoak.Orchestrator.Up.Stages;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>What the checks have found, and so what is left to do.</summary>
internal sealed record UpPlan
{
    /// <summary>The operator's request, with the token if it was asked for.</summary>
    public required UpRequest Request { get; init; }

    /// <summary>The fleet directory on this machine.</summary>
    public required FleetDirectory Directory { get; init; }

    /// <summary>The name of the fleet's profile, which stays when the fleet moves to another name.</summary>
    public required string ProfileName { get; init; }

    /// <summary>The zone for a directory that has yet to be written; <c>null</c> if it exists.</summary>
    public required string? NewZone { get; init; }

    /// <summary>The domain at Cloudflare; <c>null</c> without a token.</summary>
    public DomainCheck? Domain { get; init; }

    /// <summary>The servers that the operator has named.</summary>
    public required IReadOnlyList<PlannedServer> Servers { get; init; }

    /// <summary>The servers of earlier runs.</summary>
    public required IReadOnlyList<FleetServer> KnownServers { get; init; }

    /// <summary>The package; <c>null</c> if no server needs one.</summary>
    public required ServerPackage? Package { get; init; }

    /// <summary>Whether the fleet lacks a certificate, as far as is known.</summary>
    public required bool NeedsCertificate { get; init; }

    /// <summary>Whether it lacks a VPN config, as far as is known.</summary>
    public required bool NeedsConfig { get; init; }

    /// <summary>The panel that the fleet replaces; <c>null</c> for none.</summary>
    public PanelPlan? Panel { get; init; }

    /// <summary>Whether the domain may have records for these servers that the fleet does not manage yet.</summary>
    public bool AdoptsRecords => Domain?.RecordsOf(Servers.SelectMany(server => server.Facts.AllAddresses)).Any() ?? Panel is not null;

    /// <summary>The public ports of a running fleet's VPN config.</summary>
    public IReadOnlyList<PortRange> ConfigPorts { get; init; } = [];

    /// <summary>Whether the checks have read the fleet's VPN config. A panel's or a backup's is installed after them.</summary>
    public bool HasCheckedConfig { get; init; }

    /// <summary>The servers that have no node yet.</summary>
    public IEnumerable<PlannedServer> NewServers => Servers.Where(server => server.IsNew);

    /// <summary>The changes, one a line, for <c>--dry-run</c>.</summary>
    public IEnumerable<string> Describe()
    {
        if (NewZone is not null)
        {
            yield return $"create the fleet's CA in {Directory.Location}";
        }

        if (Request.Cluster is { } cluster && !SavedAuthority.IsIn(Directory.Location))
        {
            string origin = Request.Keys.Authority?.Cluster == cluster ? "the recovery file's" : "a new";
            yield return $"save {origin} CA in {Directory.Location}";
        }

        foreach (PlannedServer server in Servers)
        {
            string?[] steps =
            [
                server.NeedsInstallation && ServerPackage.IsNeededOn(server.Facts, Package) ? $"install nexaloak {Package!.Version}" : null,
                server.IsNew ? "enable BBR" : null,
                server.IsNew && server.Facts.Has("ufw") ? $"allow TCP ports {string.Join(", ", server.Ports)} in ufw" : null,
                server.Founds ? (Request.Backup is { } backup ? $"restore {backup.Title} and the engine" : "found the fleet")
                : server.IsNew ? "join the fleet"
                : server.IsStopped ? "start its node"
                : server.HasMoved ? null
                : "keep as it is",
                server.HasMoved ? "make this its address in the fleet" : null,
            ];
            yield return $"{server.Name} ({server.Address}): {string.Join("; ", steps.OfType<string>())}";
        }

        if (NeedsCertificate)
        {
            yield return $"get a certificate for {Request.Domain} from Let's Encrypt, which needs --agree";
        }

        if (Request.Backup is { Fleet: var saved } && GeoAdvice.MissingFromBackup(saved) is not null)
        {
            yield return $"give the fleet the geo files of its VPN config from {Request.BackupDirectory}";
        }

        if (Panel is { Service.Kind: var kind })
        {
            if (Panel.Content is not null)
            {
                yield return $"install {Request.Engine ?? $"Xray {TestedXray.Version}"}, and copy the users and config while {kind} serves";
                yield return $"stop {kind}, take its ports, and test customers' links; if one fails, start it again ({PanelPlan.Option})";
            }

            yield return $"import the last changes in {kind}, and keep it from starting";
        }
        else if (NeedsConfig)
        {
            yield return (Request.Engine, Request.Preset) switch
            {
                ({ } file, var preset) => $"install the engine {file}, and apply the preset {preset ?? "reality, or tls for V2Ray"}",
                (null, var preset) => $"install Xray {TestedXray.Version}, and apply the preset {preset ?? "reality"}"
                    + (Request.AllowsV2Ray ? "; if the download fails, V2Ray with the preset tls" : ""),
            };
        }

        if (AdoptsRecords)
        {
            yield return $"adopt the records of {Request.Domain} that point to these servers";
        }

        yield return $"publish the servers at {Request.Domain}, add the first user if needed, and print the subscription";
        yield return "admit up to five servers as voters and spares, or the second of two as the standby, unless that is done";
        yield return "write the recovery file, schedule daily backups unless the fleet has them, and save a backup";
        if (Request.Observe is { } countries)
        {
            yield return $"observe the servers from {countries}, unless the fleet has an observer config. {ObserverOffer.Disclosure}";
        }
    }
}
