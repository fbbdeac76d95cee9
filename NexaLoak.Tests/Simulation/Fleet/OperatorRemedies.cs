using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using static NexaLoak.Tests.Simulation.Fleet.FaultKind;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The operator follows a printed remedy. A step helps only against the right fault on a server that the finding names.</summary>
internal sealed partial class OperatorRemedies(World world, UserModel users, OperatorApi api, OperatorModel admin)
{
    /// <summary>The printed steps that apply to the true condition of the world. A false remedy has none.</summary>
    public Action[] StepsOf(Verdict finding) =>
        [
            .. QuotedCommand()
                .Matches(finding.You)
                .Select(command => Run(command.Groups[1].Value.Split(' '), Named(finding.Problem) ?? []))
                .OfType<Action>(),
            .. Sentences(finding.Remedy).SelectMany(sentence => ByHand(sentence, finding)),
        ];

    private static IEnumerable<Message> Sentences(Message message) =>
        (message.Parts ?? message.Args?.Values ?? []).SelectMany(Sentences).Prepend(message);

    private static IEnumerable<Action> Repair(IEnumerable<ActiveFaults> places, params FaultKind[] kinds) =>
        from faults in places
        from kind in kinds
        where faults.Has(kind)
        select (Action)(() => faults.Repair(kind));

    [GeneratedRegex("'nexaloak ([^']+)'")]
    private static partial Regex QuotedCommand();

    /// <summary>Null if the command is an alternative that does not apply.</summary>
    private Action? Run(string[] command, Server[] named) =>
        command switch
        {
            ["vpn", "restart", var name] when Find(name)?.Faults.Has(EngineHang) is true => Call(
                VpnServiceOperations.Restart,
                ("name", name)
            ),
            ["vpn", "rollout", "cancel"] => Call(VpnRolloutOperations.Cancel),
            ["upgrade", "PACKAGE"] => () => admin.Upgrades.Upgrade(PackageDefect.None, victim: null),
            ["upgrade", "finish"] => Call(UpgradeOperations.Finish),
            ["clouds", "keep", var server] => Call(ProvisioningOperations.KeepServer, ("server", server)),
            ["clouds", "resume"] => (() => world.Faults.Repair(BadCloudConfig)) + Call(ProvisioningOperations.Resume),
            ["clouds", "allow-deletions"] => Call(ProvisioningOperations.AllowDeletions),
            ["bans", "confirm", var name] when IsBanned(Find(name)) => Call(BanOperations.Confirm, ("name", name)),
            ["up", "--restore"] => () => admin.Restore(age: 0),
            ["servers", "confirm"] => Call(BackupOperations.ConfirmServers),
            ["servers", "remove", "NAME"] when Array.Find(named, server => server.IsGone) is { } lost => Call(
                LeavingOperations.Remove,
                ("name", lost.Name)
            ),
            ["servers", "remove", var name, "--seized"] when Find(name) is { IsCompromised: true } server => () => Seize(server),
            ["servers", "address", "spare", "remove", var name, "ADDRESS"]
                when world.Fleet.Bans.SparesOf(name).FirstOrDefault(spare => world.At(spare.Address) is null) is { } lost => Call(
                SpareAddressOperations.Remove,
                ("name", name),
                ("address", lost.Address)
            ),
            _ => null,
        };

    private void Seize(Server server)
    {
        server.IsReleased = true;
        api.Call(LeavingOperations.Remove, new() { ["name"] = server.Name, ["seized"] = true });
        if (world.Fleet.Membership.Seizures.ContainsKey(server.Name))
        {
            users.FollowSeizure(server);
        }
    }

    private IEnumerable<Action> ByHand(Message sentence, Verdict finding)
    {
        Server[] servers = Named(sentence) ?? Named(finding.Problem) ?? [];
        IEnumerable<ActiveFaults> there = servers.Select(server => server.Faults);
        IEnumerable<ActiveFaults> providers =
        [
            .. world.Accounts.Where(account => Mentions($"cloud provider {account.Name}")).Select(account => account.Faults),
            .. Mentions("DNS") ? [world.Faults] : (ActiveFaults[])[],
        ];
        return sentence.Code switch
        {
            "repair_servers" or "check_servers" or "start_voter" or "restore_majority" => Repair(
                there,
                Crash,
                Partition,
                OneWayPartition,
                LeaderLinkCut
            ),
            "name_new_address" => Repair(there, Crash),
            "check_egress" => Repair(there, EgressLoss),
            "fix_ipv6" => Repair(there, Ipv6Loss),
            "set_clock" when servers.Any(server => server.ClockOffset != TimeSpan.Zero) => Repair([world.Faults], ClockJump),
            "advice_address" => servers.Where(IsBanned).Select(server => (Action)(() => AddressFaults.Renumber(world, server))),
            "check_provider_access" when Mentions("DNS") => Repair(there, DnsBlocked),

            // A provider whose status shows an outage ends it. A token is corrected in the config.
            "reach_provider" => Repair([.. there, .. providers], DnsBlocked, DnsOutage),
            "check_provider" => Repair(providers, CloudOutage).Concat(Repair(Mentions("cloud") ? [world.Faults] : [], BadCloudConfig)),
            "see_observers" => Repair([world.Faults], ObserverOutage),

            // The log has the error in the cloud config, and the command that replaces it.
            "see_log" when servers.Any(server => server.Process?.Get<CloudPlanReader>().Error is not null) => Repair(
                [world.Faults],
                BadCloudConfig
            ),
            _ => [],
        };

        bool Mentions(string words) => finding.Headline.Contains(words, StringComparison.Ordinal);
    }

    /// <summary>Null if the message has no place for a server.</summary>
    private Server[]? Named(Message message) =>
        (message.Args?.GetValueOrDefault("servers") ?? message.Args?.GetValueOrDefault("server")) is { } names
            ? [.. world.Servers.Where(server => names.Code == "all_servers" || names.Text.Split(' ', ',').Contains(server.Name))]
            : null;

    private Server? Find(string name) => world.Servers.Find(server => server.Name == name);

    private bool IsBanned(Server? server) => server?.Member is { } node && world.Censor.Banned.Contains(node.Address);

    private Action Call(ApiOperation operation, params (string Name, string Value)[] fields) =>
        () => api.Call(operation, [.. fields.Select(field => KeyValuePair.Create(field.Name, (JsonNode?)field.Value))]);
}
