using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up.Panels;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>Checks Cloudflare, the servers and this machine, and changes none of them.</summary>
internal sealed class PreflightCheck(FleetConnections connections, UpProgress progress)
{
    /// <summary>The variable that may hold the token.</summary>
    public const string TokenVariable = "CLOUDFLARE_API_TOKEN";

    /// <summary>Finds out what is left to do.</summary>
    /// <exception cref="OperatorException">The problems that were found.</exception>
    public async Task<UpPlan> RunAsync(UpRequest request, CancellationToken cancellationToken)
    {
        progress.Begin("check", $"checking {request.Domain} and {string.Join(", ", request.Targets)}");
        ServerFacts[] facts = await Task.WhenAll(request.Targets.Select(target => InspectAsync(request, target, cancellationToken)));
        IEnumerable<string?> clusters = request.Cluster is null ? facts.Select(server => server.Node?.Cluster) : [request.Cluster];
        (FleetDirectory directory, FleetProfile? profile) = FleetLocator.Find(request, clusters);
        OpenedBackup? backup = request.Backup;
        bool needsToken = backup is not null || (!directory.IsFounded && request.Cluster is null);
        var obstacles = new Obstacles();
        DomainCheck? domain = await obstacles.TryAsync(async () =>
        {
            request = request with { Token = request.Token ?? (needsToken ? await AskTokenAsync(cancellationToken) : null) };
            return request.Token is null
                ? null
                : await DomainCheck.ReadAsync(new CloudflareOptions { Token = request.Token }, request.Domain, cancellationToken);
        });
        if (directory.Read() is null && domain is not null && request.Cluster is null)
        {
            (directory, profile) = FleetLocator.Find(request, domain.Clusters);
        }

        FleetIdentity? identity = directory.Read() ?? (request.Cluster is { } cluster ? new FleetIdentity(cluster, null, null) : null);

        IReadOnlyList<FleetServer> known =
            identity is not null && profile is not null && (profile.FleetDirectory ?? directory.Location) == directory.Location
                ? profile.Servers
                : [];
        IEnumerable<SshTarget> nodes = request.Targets.Where((_, index) => facts[index].Node is not null);
        (ServerConnection Connection, NodeStatus Status)? voter = await FindVoterAsync();
        if (voter is not { Status.Picture.Fresh: true })
        {
            known = await connections.FollowMovesAsync(known, request.Domain, cancellationToken);
            voter = await FindVoterAsync();
        }

        if (backup is null)
        {
            RequireName(request.Domain, directory, identity, voter?.Status);
        }

        PanelPlan? panel = await PanelPlan.FindAsync(request, facts, directory, connections, obstacles, cancellationToken);
        panel?.Print(progress);
        if (panel is null && Array.Find(facts, server => server.Node?.Name == FleetDirectory.Founder && server.Has("panel")) is { } both)
        {
            progress.Detail($"{both.Host} also runs a panel, which may have the VPN's ports. To replace it, add {PanelPlan.Option}.");
        }

        int? fleetPort = voter?.Status.Nodes.FirstOrDefault(node => node.Name == voter.Value.Status.Node)?.ServicePort
            ?? facts.Select(server => server.Node?.VpnPort).FirstOrDefault(port => port is not null)
            ?? (int?)backup?.Configuration["vpn"]?["port"];
        if (fleetPort != (request.VpnPort ?? fleetPort) && fleetPort is not null)
        {
            obstacles.Add($"All servers share the fleet's name, and so its VPN port, {fleetPort}. Leave out --vpn-port.");
        }

        OperatorDocument? config = voter is { Status.Vpn.Document: not null, Connection: var holder }
            ? await holder.ReadConfigAsync(cancellationToken)
            : null;
        bool isFounded = directory.IsFounded || domain?.HasRecordOf(identity?.Cluster) == true;
        var fleet = new KnownFleet(directory.Location, identity, isFounded, voter?.Status)
        {
            Profile = known,
            VpnPort = fleetPort ?? panel?.Content?.Conversion.VpnPort ?? request.VpnPort ?? identity?.VpnPort ?? FleetPorts.Vpn,
            PanelServer = panel?.Server,
            ConfigPorts =
                config is not null && fleetPort is { } vpnPort ? [.. PublicPorts.Of(config, vpnPort, address: "").Distinct()] : [],
            GetsReserves = backup is null && panel is null && voter?.Status.Vpn?.Document is null && request.Preset != "tls",
            UsedNames =
            [
                .. directory.ServerNames,
                .. known.Select(server => server.Name),
                .. backup?.ServerNames ?? [],
                .. domain?.ServersOf(identity?.Cluster) ?? [],
            ],
        };
        bool restores = backup is not null && RestoreCheck.IsDue(backup, facts, fleet, directory.LastRestored, directory.IsRestoring);
        IReadOnlyList<PlannedServer> servers = [];
        obstacles.Try(() => servers = ServerPlanner.Plan(facts, fleet with { IsToBeRestored = restores }));
        if (backup is not null)
        {
            obstacles.Try(() => RestoreCheck.RequireGeoFiles(backup.Fleet, request.BackupDirectory));
        }
        else if (identity is null || servers.Any(server => server.Founds))
        {
            obstacles.Try(() => domain?.RequireUnused(identity?.Cluster, facts.SelectMany(server => server.AllAddresses)));
        }

        string[] joining = [.. servers.Where(server => server is { IsNew: true, Founds: false }).Select(server => server.Name)];
        if (config is not null && SharedTunnels.WarnOf(config, joining) is { } warning)
        {
            progress.Detail(warning);
        }

        if (request.Engine is { } engine)
        {
            obstacles.Try(() => RequireEngine(engine, servers));
        }

        var plan = new UpPlan
        {
            Request = request,
            Directory = directory,
            ProfileName = profile?.Domain ?? request.Domain,
            NewZone = identity is null ? domain?.Zone.Name : null,
            Domain = domain,
            Servers = servers,
            KnownServers = known,
            Package = await obstacles.TryAsync(() =>
                ChoosePackageAsync(request, [.. servers.Where(server => server.NeedsInstallation)], cancellationToken)
            ),
            Panel = panel,
            ConfigPorts = fleet.ConfigPorts,
            HasCheckedConfig = config is not null,
            NeedsCertificate =
                voter is { Status.Picture.Fresh: true, Connection: var connection }
                    ? (await connection.AskJsonAsync(["certificate"], cancellationToken))["expiresAt"] is null
                : backup is not null ? backup.Secret(SecretNames.DomainTls) is null
                : !isFounded || directory.AddedUsers.Count == 0,
            NeedsConfig =
                voter?.Status.Vpn?.Document is null
                && (
                    backup is not null ? backup.Fleet.Vpn.Version == 0 : voter is not null || !isFounded || directory.AddedUsers.Count == 0
                ),
        };
        var ports = new PortCheck(connections, progress);
        UpPlan? tested = await obstacles.TryAsync<UpPlan>(async () => await ports.RunAsync(plan, hasUfw: false, cancellationToken));
        obstacles.RequireNone();
        return tested!;

        async Task<(ServerConnection, NodeStatus)?> FindVoterAsync()
        {
            IEnumerable<SshTarget> others = known
                .ExceptBy(facts.Select(server => server.Node?.Name), server => server.Name)
                .Select(server => server.Target);
            return identity is null ? null : await connections.FindVoterAsync(nodes.Concat(others), identity.Cluster, cancellationToken);
        }
    }

    private async Task<ServerFacts> InspectAsync(UpRequest request, SshTarget target, CancellationToken cancellationToken)
    {
        ServerConnection? server;
        try
        {
            server = await connections.OpenAsync(target, cancellationToken);
        }
        catch (OperatorException failure) when (SshFailure.IsHostKey(failure))
        {
            IEnumerable<FleetServer> known = FleetProfile
                .ListNames()
                .Select(FleetProfile.Load)
                .Where(profile => request.Domain == profile?.Domain || request.Domain == profile?.CurrentDomain)
                .SelectMany(profile => profile!.Servers);
            server = await connections.RecognizeAsync(target, known, cancellationToken);
            if (server is null)
            {
                throw;
            }
        }

        return await server.InspectAsync(target.IsLocal || request.Targets.Count == 1 ? request.Address : null, cancellationToken);
    }

    // A running fleet knows its names. Until then, the founder's files have the only one.
    private static void RequireName(string name, FleetDirectory directory, FleetIdentity? identity, NodeStatus? status)
    {
        string[] names =
            status?.Names is { Served: [_, ..] served } ? [.. served]
            : !directory.IsFounded && identity?.Domain is { } first ? [first]
            : [name];
        if (!names.Contains(name))
        {
            throw new OperatorException(
                $"{directory.Location} belongs to the fleet for {string.Join(", ", names)}. Correct --domain, or name another --out. "
                    + $"To move that fleet to {name}, run 'nexaloak dns use {name}'."
            );
        }
    }

    // The voter checks a zip's content, and the engine's version.
    private static void RequireEngine(string file, IEnumerable<PlannedServer> servers)
    {
        using FileStream content = File.OpenRead(file);
        if (content.ReadByte() == 'P' && content.ReadByte() == 'K')
        {
            return;
        }

        string architecture = EngineArchive.ArchitectureOf(file);
        if (servers.FirstOrDefault(server => server.IsNew && server.Facts.One("architecture") != architecture) is { Facts: var other })
        {
            throw new OperatorException(
                $"{file} is for {architecture}, and {other.Host} is {other.One("architecture")}. Name another with --engine-file."
            );
        }
    }

    private static async Task<ServerPackage?> ChoosePackageAsync(
        UpRequest request,
        PlannedServer[] servers,
        CancellationToken cancellationToken
    )
    {
        ServerPackage? package = servers.Length == 0 ? null : await ServerPackage.FindAsync(request.Package, cancellationToken);
        return Array.FindAll(servers, server => ServerPackage.IsNeededOn(server.Facts, package)) is [] ? null : package;
    }

    private static async Task<CloudflareToken> AskTokenAsync(CancellationToken cancellationToken) =>
        SecretPrompt.HasTerminal && await SecretPrompt.ReadAsync("Cloudflare API token: ", cancellationToken) is { Length: > 0 } typed
            ? new CloudflareToken(typed, "the prompt")
            : throw new OperatorException(
                "A Cloudflare API token is missing. Create one with Zone:Read and DNS:Edit for the zone, and name its file with "
                    + $"--token-file, or set {TokenVariable}."
            );
}
