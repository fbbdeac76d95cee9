using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>The takeover of a panel on the server that founds the fleet.</summary>
internal sealed record PanelPlan(PanelService Service, ServerFacts Server, PanelWorkspace Workspace)
{
    /// <summary>The option by which the operator agrees.</summary>
    public const string Option = "--replace-panel";

    private const int MaxLines = 100;

    private const string Replaced =
        "The panel's config and users replace the fleet's, and users whom you removed only in the fleet return. Users whom you added "
        + "only in the fleet stay, with the inbounds that a new user gets.";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);

    /// <summary>What the checks have read; <c>null</c> if an earlier run has taken the ports, or the panel cannot be read.</summary>
    public (PanelSnapshot Snapshot, PanelConversion Conversion, PanelReview Review)? Content { get; private init; }

    /// <summary>Finds the panel that this run replaces, and reads it; <c>null</c> for none.</summary>
    /// <param name="request">The operator's request.</param>
    /// <param name="servers">The named servers.</param>
    /// <param name="directory">The fleet's directory, which records an unfinished takeover.</param>
    /// <param name="connections">The logins.</param>
    /// <param name="obstacles">Gets what prevents the takeover.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task<PanelPlan?> FindAsync(
        UpRequest request,
        ServerFacts[] servers,
        FleetDirectory directory,
        FleetConnections connections,
        Obstacles obstacles,
        CancellationToken cancellationToken
    )
    {
        ServerFacts server = Array.Find(servers, one => one.Node?.Name == FleetDirectory.Founder) ?? servers[0];
        string? running = server.All("panel").ToArray() is [var only] ? only : null;
        bool isNew = server.Node is null && !directory.IsFounded && request.Cluster is null;

        // The operator may have gone back to the panel.
        bool isRepeated = server.Node?.Name == FleetDirectory.Founder && directory.PendingPanel is null && request.ReplacesPanel;
        string? description =
            isNew || isRepeated ? running
            : server.Node is null ? null
            : directory.PendingPanel;
        if (description is null)
        {
            if (isNew && request.ReplacesPanel && !server.Has("panel"))
            {
                obstacles.Add(
                    $"{server.Host} runs neither 3x-ui nor Marzban. Start the panel and name its server first, or omit {Option}."
                );
            }

            return null;
        }

        var service = new PanelService(connections[server.Host], description);
        var plan = new PanelPlan(service, server, new PanelWorkspace(service, request.Scratch));
        if (request.Preset is not null || request.AllowsV2Ray)
        {
            obstacles.Add($"A takeover keeps the config of {service.Kind}, which needs Xray. Leave out --preset and --allow-v2ray.");
        }

        if (server.IsLocal && request is { ReplacesPanel: true, IsDryRun: false })
        {
            await service.Server.StepAsync("install SQLite", ["install_sqlite"], "", cancellationToken);
        }

        return server.Has("panel-replaced") && running is null ? plan : await obstacles.TryAsync(ReadAsync) ?? plan;

        async Task<PanelPlan?> ReadAsync()
        {
            PanelSnapshot snapshot = await plan.TakeSnapshotAsync(cancellationToken);
            if (!isNew)
            {
                await plan.AwaitPanelAsync(snapshot.Setup, mayGiveBack: !isRepeated && !request.IsDryRun, cancellationToken);
            }

            var conversion = await PanelConversion.RunAsync(
                snapshot,
                plan.Workspace,
                service,
                server,
                request,
                obstacles,
                cancellationToken
            );
            var review = new PanelReview(snapshot, conversion, request.Domain, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            review.Losses.AddRange(isRepeated ? [Replaced] : []);
            return plan with { Content = (snapshot, conversion, review) };
        }
    }

    public Task<PanelSnapshot> TakeSnapshotAsync(CancellationToken cancellationToken) =>
        PanelSnapshot.TakeAsync(Service.Kind, Workspace, Server, cancellationToken);

    /// <summary>Prints what the fleet keeps and loses.</summary>
    public void Print(UpProgress progress)
    {
        if (Content is not { Review: var review })
        {
            return;
        }

        progress.Detail($"{Server.Host} runs {Service.Kind}");
        foreach ((string label, List<string> lines) in new[] { ("keeps", review.Kept), ("note", review.Notes), ("loses", review.Losses) })
        {
            foreach (string line in lines.Count > MaxLines ? lines.Take(MaxLines).Append($"and {lines.Count - MaxLines} more") : lines)
            {
                progress.Detail($"{label}: {line}");
            }
        }
    }

    // The fleet's own answers must not become the reference, and a panel that has just got its ports back may still be starting.
    private async Task AwaitPanelAsync(PanelSetup setup, bool mayGiveBack, CancellationToken cancellationToken)
    {
        if (mayGiveBack)
        {
            await Service.GiveBackAsync(FleetDirectory.Founder, cancellationToken);
        }
        else if (await Service.HasEngineAsync(cancellationToken))
        {
            throw new OperatorException(
                $"The fleet still has the ports of {Service.Kind}, so the panel cannot be asked. On {Server.Host}, run "
                    + $"'nexaloak vpn stop {FleetDirectory.Founder}', restart the panel, and try again."
            );
        }

        if (setup.Subscription is { } listener)
        {
            await Polling.UntilAsync(
                () => Service.ListensAsync(listener, cancellationToken),
                listens => listens,
                StartTimeout,
                cancellationToken
            );
        }
    }
}
