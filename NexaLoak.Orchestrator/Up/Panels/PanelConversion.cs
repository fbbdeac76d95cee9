using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>The VPN config that serves a panel's users as the panel does.</summary>
/// <param name="Config">Its text, with private values.</param>
/// <param name="FleetKey">The key that becomes the fleet's; <c>null</c> without REALITY.</param>
/// <param name="GeoFiles">The names of its geo files, which are in the workspace.</param>
/// <param name="VpnPort">The port by which servers test each other.</param>
internal sealed record PanelConversion(string Config, string? FleetKey, string[] GeoFiles, int VpnPort)
{
    /// <summary>The files on the server that renew the config's certificates.</summary>
    public IReadOnlyCollection<(string Chain, string Key)> FollowedFiles { get; private init; } = [];

    /// <summary>What the panel gives its customers; <c>null</c> if it gives no subscriptions.</summary>
    public PanelReference? Reference { get; private init; }

    /// <summary>The entries of its subscriptions that have become client paths.</summary>
    public PanelHost[] Hosts { get; private init; } = [];

    /// <summary>Its title and support link.</summary>
    public UpdateBrandingRequest Branding { get; private init; } = new();

    /// <summary>Converts the snapshot's setup in place.</summary>
    /// <exception cref="OperatorException">The result is no valid VPN config.</exception>
    public static async Task<PanelConversion> RunAsync(
        PanelSnapshot snapshot,
        PanelWorkspace panel,
        IPanelNetwork network,
        ServerFacts server,
        UpRequest request,
        Obstacles obstacles,
        CancellationToken cancellationToken
    )
    {
        PanelSetup setup = snapshot.Setup;
        if (setup.UserInbounds.Count == 0)
        {
            throw new OperatorException(
                "The panel has no inbound that the fleet's users can use. Stop and disable it, and run 'up' again."
            );
        }

        long now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        PanelReference? reference = await PanelReference.FetchAsync(snapshot, network, request.Domain, now, cancellationToken);
        Version? xray = await panel.ReadXrayVersionAsync(setup.XrayPrefix, cancellationToken);
        (PanelHost[] hosts, UpdateBrandingRequest branding) = ([], new());
        var certificates = new PanelCertificates(setup, panel, request.Domain, obstacles);
        try
        {
            ServerSettings.Adapt(setup, snapshot.Users.Select(user => user.Record.Name), xray);
            if (reference is not null)
            {
                var paths = new PanelPaths(setup, request.Domain);
                string[] own = [request.Domain, .. server.AllAddresses.Select(address => $"{address}")];
                hosts = paths.Add(await PanelHosts.MarkOwnAsync(PanelHosts.In(reference, setup, paths), own, network, cancellationToken));
                branding = PanelHeaders.Keep(reference, setup);
            }

            PanelPorts.AddSubscriptions(setup, server);
            await certificates.ReplaceAsync(cancellationToken);
        }
        catch (Exception error) when (PanelLinks.IsMalformed(error))
        {
            throw new OperatorException($"The panel's Xray config cannot be read. {error.Message} Correct it in the panel.", error);
        }

        string[] geoFiles = GeoNames.In(setup.Config);
        foreach (string name in geoFiles)
        {
            if (
                !RevisionInputs.IsFileName(name)
                || await panel.CopyAsync(Path.Combine(setup.AssetFolder, name), name, cancellationToken) is null
            )
            {
                obstacles.Add(
                    $"The panel's rules name {name}, which is no .dat file in its {setup.AssetFolder}. Add it, or remove the rule."
                );
            }
        }

        int[] ports = PanelPorts.Candidates(setup);
        if (request.VpnPort is { } wanted && !ports.Contains(wanted))
        {
            obstacles.Add($"The panel does not serve on port {wanted}, and its links keep their ports. Leave out --vpn-port.");
        }

        string? key = UseFleetKey(setup);
        string config = setup.Config.ToJsonString(ReadableJson.Options);
        OperatorDocument.ParseNew(new SealedText(config).Text, "The panel's Xray config");
        return new PanelConversion(config, key, geoFiles, request.VpnPort ?? ports[0])
        {
            FollowedFiles = certificates.Followed,
            Reference = reference,
            Hosts = hosts,
            Branding = branding,
        };
    }

    /// <summary>What the fleet will offer with it.</summary>
    public AccessSetup ToAccess(string domain)
    {
        var text = new SealedText(Config);
        Dictionary<string, string> values = text.Resolve(OperatorDocument.Parse(text.Text, "the VPN config"), _ => null);
        return new AccessSetup(text.Text, [domain], FleetKey ?? "", ServerEngine.LatestXray, FleetUsers.None)
        {
            Address = OldLinkCheck.AnyHost,
            Port = VpnPort,
            ServesSubscriptions = true,
            Value = name => values.GetValueOrDefault(name, $"${{{name}}}"),
        };
    }

    // Only the fleet's key can be rotated with one command. Any others are sealed with the config.
    private static string? UseFleetKey(PanelSetup setup)
    {
        JsonObject[] all = [.. setup.UserInbounds.Select(inbound => inbound.Reality).OfType<JsonObject>()];
        string? key = all.FirstOrDefault()?.Text("privateKey");
        foreach (JsonObject reality in all.Where(reality => reality.Text("privateKey") == key))
        {
            reality["privateKey"] = "${reality}";
        }

        return key;
    }
}
