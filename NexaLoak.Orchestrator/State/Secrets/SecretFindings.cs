using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>Finds that the leader cannot read the secrets, and has no voter to transfer its leadership to.</summary>
internal static class SecretFindings
{
    /// <summary>The headline.</summary>
    public static readonly Message Unreadable = Message.Of("secrets_unreadable", $"No reachable voter can read the fleet's secrets");

    /// <summary>The finding, if any. A transfer that is possible and keeps failing shows as a degraded controller.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        if (!LacksKey(fleet, view.Leader))
        {
            yield break;
        }

        FleetNode[] holders = [.. KeyHolders.Voters(fleet)];
        if (holders.All(node => fleet.Server(node).IsDisconnected))
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Unreadable,
                holders.Max(node => fleet.Server(node).DisconnectedSince) ?? 0,
                Message.Of("secrets_unused", $"The fleet cannot use its stored tokens, certificates and keys."),
                Message.Join(
                    " ",
                    Remedy(fleet, holders),
                    Message.Of(
                        "restore_for_secrets",
                        $"If the key is lost, save the users with {Advised.ExportUsers():export}, and run 'nexaloak up --restore' "
                            + $"on your own machine."
                    )
                )
            ).As(FindingKind.SecretsKey);
        }
    }

    // A restored server has its key box before it reports its seal key.
    private static bool LacksKey(FleetData fleet, string? server) =>
        server is not null
        && fleet.Nodes.TryGetValue(server, out FleetNode? node)
        && !KeyHolders.CanRead(fleet, node)
        && !(node.Profile.SealKey.IsEmpty && fleet.Secrets.Boxes.ContainsKey(server));

    private static Message Remedy(FleetData fleet, FleetNode[] holders)
    {
        if (holders.Length > 0)
        {
            Message names = Message.List([.. holders.Select(node => node.Name)]);
            return Message.Of("start_key_holder", $"Start nexaloak on a voter that has the key, and check its network: {names:servers}.");
        }

        string[] rekeyed =
        [
            .. from node in fleet.Nodes.Values
            where fleet.Membership.Votes(node) && fleet.Secrets.Boxes.ContainsKey(node.Name) && !KeyHolders.CanRead(fleet, node)
            select node.Name,
        ];
        return rekeyed.Length == 0
            ? ""
            : Message.Of(
                "restore_seal_key",
                $"Put the earlier seal.key back in the data directory of {Message.List(rekeyed):servers}, and restart nexaloak there."
            );
    }
}
