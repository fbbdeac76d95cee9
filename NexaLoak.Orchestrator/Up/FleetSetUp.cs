using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up.Panels;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Orchestrator.Up.Stages;
using QRCoder;

namespace NexaLoak.Orchestrator.Up;

/// <summary>Runs the stages that follow the checks. Each does only what the servers' state shows to be left.</summary>
internal sealed class FleetSetUp(UpPlan plan, FleetConnections connections, UpProgress progress)
{
    /// <exception cref="OperatorException">A stage failed. The same command continues from there.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new InstallStage(plan, connections, progress).RunAsync(cancellationToken);
            plan = await new PortCheck(connections, progress).RunAsync(plan, hasUfw: true, cancellationToken);
            var cluster = new ClusterStage(plan, connections, progress, SaveMembersAsync);
            (ServerConnection voter, NodeStatus status) = await cluster.RunAsync(cancellationToken);
            await SaveMembersAsync(status);
            await new CertificateStage(plan, voter, progress).RunAsync(cancellationToken);
            await new VpnStage(plan, connections, voter, progress).RunAsync(status, cancellationToken);
            await new JoinStage(plan, connections, voter, progress).RunAsync(cancellationToken);
            FleetProfile profile = await SaveProfileAsync(plan.Servers, status, cancellationToken);
            (FirstUser? user, status) = await new VerifyStage(plan, voter, progress).RunAsync(cancellationToken);
            string[] names = [.. profile.Servers.Where(server => server.LearnedFrom is null).Select(server => server.Name)];
            bool waitsForVotes = VoterStage.HasWork(status, names);
            if (waitsForVotes)
            {
                PrintAccess(user);
            }
            else if (user?.Subscription is { } subscription)
            {
                progress.Detail($"the subscription of {user.Name} is {subscription.AbsoluteUri}");
            }

            string[] members = await new VoterStage(plan.Directory, progress).RunAsync(status, names, cancellationToken);
            status = await FleetRoles.WaitAsync(voter, members, cancellationToken);
            if (profile.Servers.FirstOrDefault(server => server.Name == status.Node) is { } source)
            {
                (profile with { Servers = await LearnedVoters.UpdateAsync(profile.Servers, source, status, cancellationToken) }).Save();
            }

            string recovery = await new BackupStage(plan, voter, progress).RunAsync(cancellationToken);
            plan.Directory.FinishRestore();
            if (plan.Panel is not null)
            {
                plan.Directory.ForgetPanel();
            }

            progress.Line($"Done. {FleetRoles.Describe(status.Servers!)}");
            PrintNextSteps(recovery, status);
            await ObserverOffer.RunAsync(plan.Request, status, voter, progress, cancellationToken);
            if (!waitsForVotes)
            {
                PrintAccess(user);
            }
        }
        catch (OperatorException error)
        {
            throw new OperatorException($"{error.Message} Once that is solved, run the command again to continue.", error);
        }

        Task SaveMembersAsync(NodeStatus status) =>
            SaveProfileAsync(plan.Servers.Where(server => !server.IsNew || server.Founds), status, cancellationToken);
    }

    private async Task<FleetProfile> SaveProfileAsync(
        IEnumerable<PlannedServer> members,
        NodeStatus status,
        CancellationToken cancellationToken
    )
    {
        List<FleetServer> named = [];
        foreach (PlannedServer server in members)
        {
            SshTarget target = connections[server.Facts.Host].Target;
            await SshHostKeys.AddAsync(target, progress.Detail, cancellationToken);
            named.Add(new FleetServer(server.Name, await SshHostKeys.PinAsync(target, cancellationToken)));
        }

        // A server whose address has passed to another can still be found by its host key.
        IEnumerable<FleetServer> others = plan.KnownServers.Where(known =>
            status.Nodes.Any(node => node.Name == known.Name)
            && (known.Target.HostKeys is not null || !named.Any(server => server.Target.ToString() == known.Target.ToString()))
        );
        var profile = new FleetProfile(
            plan.ProfileName,
            [
                .. named
                    .UnionBy(others, server => server.Name)
                    .OrderBy(server => server.Name.Length)
                    .ThenBy(server => server.Name, StringComparer.Ordinal),
            ],
            plan.Directory.Location
        )
        {
            CurrentDomain = status.Domain.Name,
        };
        plan.Directory.MarkNamed(plan.KnownServers.Concat(named).Select(server => server.Name));
        profile.Save();
        return profile;
    }

    private void PrintAccess(FirstUser? user)
    {
        progress.Line();
        if (user is { Subscription.AbsoluteUri: var url })
        {
            progress.Line($"Subscription of {user.Name}. Scan the QR code with a VPN app, or paste the URL:");
            progress.Line(url);
            using QRCodeData code = QRCodeGenerator.GenerateQrCode(url, QRCodeGenerator.ECCLevel.L);
            using var picture = new AsciiQRCode(code);
            progress.Line(picture.GetGraphicSmall());
        }
        else
        {
            progress.Line(
                user is null
                    ? "No user was added. 'nexaloak users show NAME --qr' prints a user's subscription."
                    : $"{user.Name} has no working subscription. 'nexaloak users show' with that name shows the user's state and links."
            );
        }
    }

    private void PrintNextSteps(string recovery, NodeStatus status)
    {
        progress.Line();
        progress.Line("On this machine:");
        progress.Line("  nexaloak dashboard         open the dashboard");
        progress.Line("  nexaloak dashboard enable  serve it over HTTPS, for your phone");
        progress.Line("  nexaloak status            show the fleet");
        progress.Line("  nexaloak users add NAME    add a user");
        progress.Line("  nexaloak servers edit NAME --title Frankfurt --country de    name a server in users' apps");
        if (plan.Panel is { Service: var panel })
        {
            progress.Line(
                $"{panel.Kind} is stopped, with its web pages and bots, and its files are unchanged. To go back, first remove any "
                    + "other servers with 'nexaloak servers remove NAME --delay 0', because DNS would send customers to them. When "
                    + "'nexaloak servers list' shows only the panel's server, run there:"
            );
            progress.Line($"  nexaloak vpn stop {FleetDirectory.Founder} >/dev/null && sleep 2 && {panel.HowToStart}");
            progress.Line(
                $"Leave the fleet's VPN service stopped after that. To return, run 'nexaloak up' with {PanelPlan.Option} --force."
            );
            progress.Line($"A restore also needs any geo files (*.dat) in {plan.Directory.Location}.");
        }

        progress.Line(recovery);
        if (BackupDownload.IsOnServer)
        {
            progress.Line("This server holds the key of the fleet's CA and the backup key, so a seizure exposes both.");
            if (
                plan.Request.Token?.Source is { } file
                && new FileInfo(file) is { Exists: true, Length: > 0, LinkTarget: null } token
                && token.DirectoryName != PackageLayout.ConfigurationDirectory
            )
            {
                progress.Line(
                    $"Delete {token.FullName}: the fleet stores its Cloudflare token encrypted, and later runs need no --token-file."
                );
            }
        }

        if (plan.Request.Backup is { } backup)
        {
            string[] exits = [.. status.Nodes.Select(node => node.Name).Where(backup.Fleet.Nodes.ContainsKey)];
            bool awaitsFinish = exits.Length > 0 && CommandKinds.AwaitsFinish(backup.Fleet);
            progress.Line(string.Join('\n', RestoreAdvice.Of(backup, plan.Directory.Location, exits, awaitsFinish)));
        }

        if (plan.Servers is [{ IsNew: true, Facts.IsLocal: true, HasAddress: true }] && plan.Panel is null)
        {
            progress.Line(
                $"If no app connects, allow TCP port {plan.Servers[0].VpnPort} in the provider's firewall, which this server can't test."
            );
        }
    }
}
