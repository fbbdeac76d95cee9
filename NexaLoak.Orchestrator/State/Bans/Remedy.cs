using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>What helps against one cause. The manual has the same table.</summary>
/// <param name="Cause">The cause, as part of a sentence.</param>
/// <param name="Name">The remedy.</param>
/// <param name="Advice">What the operator does where the fleet cannot act.</param>
internal sealed record Remedy(Message Cause, string Name, Message Advice)
{
    private static readonly Dictionary<BlockCause, Remedy> Table = new()
    {
        [BlockCause.Address] = new(Message.Of("cause_address",
            $"a blocked address"), "a new address",
                Message.Of("advice_address",
                    $"Ask the server's host for a new IP address. If it replaces the old one, reboot the server, and the fleet follows; "
                        + $"behind NAT, run {Advised.SetAddress():set}. If it is an additional one, run {Advised.AddSpare():add}. Or use "
                        + $"a new server: 'nexaloak up HOST --domain DOMAIN' or {Advised.JoinServer():join} adds one, and "
                        + $"{Advised.ConfigureClouds():configure} lets the fleet do it."))
        {
            Bans = true,
            MovesAddress = true,
            Replaces = true,
        },
        [BlockCause.Range] = new(Message.Of("cause_range",
            $"a blocked address range"), "another provider", Message.Of("advice_range",
                $"Use a server at another provider: 'nexaloak up HOST --domain DOMAIN' or {Advised.JoinServer():join} adds one, and "
                    + $"{Advised.ConfigureClouds():configure} lets the fleet do it."))
        {
            Bans = true,
            Replaces = true,
        },
        [BlockCause.Freeze] = new(
            Message.Of("cause_freeze", $"connections stalled by DPI"),
            "a relay",
            Message.Of("advice_freeze",
                $"Relay users through a server that they reach with {Advised.EnableRelay():enable}, or use a server at another provider. "
                    + $"Meanwhile, users can choose 'auto' or a Hysteria2 entry in their apps.")
        )
        {
            Bans = true,
            Replaces = true,
        },
        [BlockCause.ConnectionLimit] = new(
            Message.Of("cause_connection_limit", $"a limit on parallel connections"),
            "fewer connections",
            Message.Of("advice_connection_limit",
                $"Have users update their subscriptions, which now use one connection: {Advised.Announce():announce}.")
        )
        {
            Bans = true,
        },
        [BlockCause.Name] = new(
            Message.Of("cause_name", $"a blocked name (SNI)"),
            "a standby name",
            Message.Of("advice_name", $"Switch to another domain name with {Advised.UseName():use}, and send users their new URLs.")
        ),
        [BlockCause.Port] = new(
            Message.Of("cause_port", $"a blocked port"),
            "another port",
            Message.Of("advice_port",
                $"Add an inbound on another port with {Advised.SetConfig():set}. Send users who have no working link their new ones: "
                    + $"their apps cannot update through the blocked port. Observers test only vpn.port, so change that on every server, "
                    + $"or end this alert with {Advised.ClearBan():clear}.")
        ),
        [BlockCause.Shutdown] = new(
            Message.Of("cause_shutdown", $"an internet shutdown"),
            "waiting",
            Message.Of("advice_shutdown",
                $"Wait: no new server would help. If other foreign sites open there, set 'controls' with {Advised.SetObservers():set}.")
        ),
        [BlockCause.Unknown] = new(
            Message.Of("cause_unknown", $"unknown"),
            "a manual test",
            Message.Of("advice_unknown",
                $"No control target is known to work there. If other foreign sites open there, run {Advised.ConfirmBan():confirm} for "
                    + $"each server.")
        ),
    };

    /// <summary>Whether the cause is tied to a server, which then leaves DNS. The other causes affect any server alike.</summary>
    public bool Bans { get; private init; }

    /// <summary>Whether a provisioned exit node first gets another address.</summary>
    public bool MovesAddress { get; private init; }

    /// <summary>Whether users are relayed to the server, and it gets a successor.</summary>
    public bool Replaces { get; private init; }

    /// <summary>The row of a cause.</summary>
    public static Remedy For(BlockCause cause) => Table[cause];
}
