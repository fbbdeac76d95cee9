using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Up.Panels;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Gives the fleet a panel's users and config while the panel serves, then its ports, and then its last changes.</summary>
internal sealed class PanelStage(PanelPlan panel, FleetDirectory directory, OperatorClient node, UpProgress progress)
{
    private const string Server = FleetDirectory.Founder;
    private const int RetryMs = 250;

    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(15);

    private string Kind => panel.Service.Kind;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (panel.Content is var (snapshot, conversion, review))
        {
            directory.MarkPanel(panel.Service.Description);

            // After an interruption, the fleet may have the ports without having passed the test.
            await panel.Service.GiveBackAsync(Server, cancellationToken);
            await node.CallAsync(VpnServiceOperations.Stop, new NameRequest(Server), cancellationToken);

            // A panel's limits usually count addresses, so a customer's second device must not lose its subscription.
            await node.CallAsync(DeviceOperations.SetPolicy, new DevicePolicy("off"), cancellationToken);
            UserImportResponse first = await CopyUsersAsync(snapshot, panelServes: true, cancellationToken);
            progress.Detail($"the fleet has {first.Total - first.Skipped.Count} of the {Plural.Of(first.Total, "user")} of {Kind}");
            await SetConfigAsync(conversion, cancellationToken);
            await FollowCertificatesAsync(conversion, cancellationToken);
            if (conversion.Branding is not { Title: null, SupportUrl: null })
            {
                await node.CallAsync(BrandingOperations.Update, conversion.Branding, cancellationToken);
            }

            await HandOverAsync(snapshot.Setup, review, cancellationToken);
        }

        PanelSnapshot latest = await panel.TakeSnapshotAsync(cancellationToken);
        UserImportResponse last = await CopyUsersAsync(latest, panelServes: false, cancellationToken);
        progress.Detail($"the last changes in {Kind} are imported: {last.Imported} new and {last.Updated} changed users");
        foreach (string note in panel.Content is { Snapshot: var planned } ? InboundGroups.Changes(planned, latest) : [])
        {
            progress.Detail($"note: {UpProgress.Printable(note)}");
        }
    }

    private Task<UserImportResponse> CopyUsersAsync(PanelSnapshot snapshot, bool panelServes, CancellationToken cancellationToken) =>
        PanelUsers.CopyAsync(snapshot, panelServes, node, panel.Service.Server, directory, progress, cancellationToken);

    private async Task SetConfigAsync(PanelConversion conversion, CancellationToken cancellationToken)
    {
        if (conversion.FleetKey is { } key)
        {
            await node.CallAsync(RealityKeyOperations.Import, new RealityKeyRequest(key) { Force = true }, cancellationToken);
        }

        // A restore finds them beside the backups.
        foreach (string name in conversion.GeoFiles)
        {
            AtomicFile.Copy(Path.Combine(panel.Workspace.Directory, name), Path.Combine(directory.Location, name));
        }

        VpnTemplateUpdateResponse update = await ImmediateConfig.SetAsync(node, conversion.Config, directory.Location, cancellationToken);
        NodeStatus? status = await Polling.UntilAsync(
            () => panel.Service.Server.StatusAsync(cancellationToken),
            status => status?.Vpn?.DocumentVersion == update.Version,
            ApplyTimeout,
            cancellationToken
        );
        if (status?.Vpn?.DocumentVersion != update.Version)
        {
            throw new OperatorException($"{Server} has not applied the panel's config, so {Kind} keeps serving. {status?.Vpn?.Error}");
        }

        progress.Detail($"{update.TestedBy} accepts the config of {Kind}{(update.Warning is null ? "" : $", but {update.Warning}")}");
    }

    private async Task FollowCertificatesAsync(PanelConversion conversion, CancellationToken cancellationToken)
    {
        foreach ((string chain, string key) in conversion.FollowedFiles)
        {
            await panel.Service.Server.ChangeAsync($"follow {chain}", ["dns", "certificate", "follow", chain, key], cancellationToken);
            progress.Detail($"the fleet follows the renewals of {UpProgress.Printable(chain)}");
        }
    }

    private static bool IsUsable(string result) => result is LinkTest.Works or LinkTest.Untrusted;

    private async Task HandOverAsync(PanelSetup setup, PanelReview review, CancellationToken cancellationToken)
    {
        (PanelProbe[] working, string[] before) = await TestPanelAsync(review, cancellationToken);
        string[] failed = [];
        progress.Detail($"stopping {Kind}, and taking its ports");
        await panel.Service.HandOverAsync(Server, setup, TestFleetAsync, cancellationToken);
        if (failed.Length > 0)
        {
            throw new OperatorException(
                $"The fleet failed the test of {Words.List(failed)}, so {Kind} serves again. "
                    + $"'nexaloak servers logs {Server}' shows the engine's errors."
            );
        }

        progress.Detail(
            $"the fleet serves. Tested as a customer: {Words.List([.. working.Select(probe => probe.Name).DefaultIfEmpty("nothing")])}"
        );

        async Task<bool> TestFleetAsync()
        {
            failed = Worse(await TestAsync(working, results => Worse(results) is [], cancellationToken));
            if (
                failed is []
                && review.SubscriptionUrl is { } url
                && await FindSubscriptionErrorAsync(setup, url, cancellationToken) is { } error
            )
            {
                failed = [$"the subscriptions at {setup.Subscription!.Place} ({error.TrimEnd('.')})"];
            }

            return failed is [];
        }

        string[] Worse(string[] after) =>
            [.. working.Where((_, index) => after[index] != LinkTest.Works && after[index] != before[index]).Select(probe => probe.Name)];
    }

    /// <returns>The probes that work while the panel serves, and their results.</returns>
    private async Task<(PanelProbe[], string[])> TestPanelAsync(PanelReview review, CancellationToken cancellationToken)
    {
        List<PanelProbe> probes = [.. review.Probes];
        string[] results = await TestAsync(probes, results => results.All(IsUsable), cancellationToken);
        if (!probes.Where((_, index) => IsUsable(results[index])).Any(probe => probe.IsVpnLink))
        {
            probes.AddRange(review.SpareProbes);
            results = [.. results, .. await TestAsync(review.SpareProbes, results => results.All(IsUsable), cancellationToken)];
        }

        PanelProbe[] working = [.. probes.Where((_, index) => IsUsable(results[index]))];
        if (probes.Any(probe => probe.IsVpnLink) && !working.Any(probe => probe.IsVpnLink))
        {
            throw new OperatorException(
                $"No customer's link loads a page through {Kind}, so a takeover could not be tested, and the panel keeps its ports. "
                    + "Check that its Xray runs, and that the server reaches the Internet."
            );
        }

        string[] broken =
        [
            .. probes.Except(working).Where(probe => working.Any(old => old.Link == probe.Replaces)).Select(one => one.Name),
        ];
        if (broken.Length > 0)
        {
            throw new OperatorException(
                $"Customers would lose access at their next update, so {Kind} keeps its ports: {Words.List(broken)} loads no page, "
                    + "although the panel's own link does. Remove the differences that the plan names from the panel's host, and try again."
            );
        }

        foreach ((PanelProbe probe, string result) in probes.Zip(results).Where(one => !IsUsable(one.Second)))
        {
            string why = result == LinkTest.Untested ? "the test client cannot use it" : $"it does not work with {Kind} either";
            progress.Detail($"{probe.Name} is not tested, because {why}");
        }

        return (working, Array.FindAll(results, IsUsable));
    }

    // The link tests cannot reach a local listener or a Unix socket.
    private async Task<string?> FindSubscriptionErrorAsync(PanelSetup setup, string url, CancellationToken cancellationToken)
    {
        using HttpClient http = PanelAnswer.CreateClient(panel.Service.ConnectTo(setup.Subscription!));
        return await Polling.UntilAsync(FetchAsync, error => error is null, TestTimeout, cancellationToken, RetryMs);

        async Task<string?> FetchAsync()
        {
            try
            {
                await PanelAnswer.FetchAsync(http, url, SubscriptionQuery.OwnAgent, cancellationToken);
                return null;
            }
            catch (Exception error) when (error is HttpRequestException or SubscriptionRefusedException or InvalidDataException)
            {
                return error.Message;
            }
        }
    }

    // Either engine may still be starting.
    private Task<string[]> TestAsync(IEnumerable<PanelProbe> probes, Predicate<string[]> isDone, CancellationToken cancellationToken)
    {
        return Polling.UntilAsync(TestOnceAsync, isDone, TestTimeout, cancellationToken, RetryMs);

        async Task<string[]> TestOnceAsync()
        {
            List<string> results = [];
            foreach (string[] links in probes.Select(probe => probe.Link).Chunk(LinkTest.MaxLinks))
            {
                results.AddRange((await node.CallAsync(LinkTest.Operation, new LinkTestRequest(links), cancellationToken)).Results);
            }

            return [.. results];
        }
    }
}
