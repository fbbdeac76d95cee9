using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Secrets.Exposure;

/// <summary>Something that an operator replaces with one command, other than users' links and REALITY keys.</summary>
/// <param name="Name">Its name in messages.</param>
/// <param name="Remedy">The command, in quotes.</param>
/// <param name="SinceUnixMs">When it was set; 0 if that is not known.</param>
/// <param name="Values">Fingerprints of the values in it.</param>
/// <param name="ExitNode">The Raft ID of the exit node that has it besides the voters, or <see cref="AllExitNodes"/>; 0 for none.</param>
internal sealed record Credential(string Name, Message Remedy, long SinceUnixMs, ulong[] Values, ulong ExitNode = 0)
{
    private const ulong AllExitNodes = ulong.MaxValue;

    private static readonly string[] VpnFields =
    [
        .. "id password pass psk preSharedKey key privateKey secretKey seed mldsa65Seed echServerKeys decryption secret token".Split(' '),
    ];

    /// <summary>The secret that names the only server with this file; <c>null</c> for what the fleet distributes.</summary>
    private string? AuthorityRecord { get; init; }

    /// <summary>All that the fleet has. Without a secret, its Cloudflare token is in a file on each voter.</summary>
    public static IEnumerable<Credential> In(FleetData fleet) =>
        [
            .. fleet
                .Secrets.Secrets.Where(secret => secret.Value.Fingerprint.Length == 0 && !SecretNames.HoldsVpnValues(secret.Key))
                .Select(secret => secret.Key)
                .Union([SecretNames.Cloudflare])
                .Select(name => OfSecret(fleet, name)),
            Of(fleet, fleet.Vpn),
            Of(fleet, fleet.LatestDocument),
            .. fleet.Mesh.IsOn
                ?
                [
                    new(
                        "the mesh's keys",
                        InOrder(Advised.DisableMesh(), Advised.EnableMesh()),
                        0,
                        [Fingerprints.Of(fleet.Mesh.Keys.Secret.ToBase64())]
                    ),
                ]
                : (Credential[])[],
            .. fleet.Guests.Values.Select(guest => new Credential(
                $"the key of the external peer {guest.Name}",
                InOrder(Advised.RemovePeer(guest.Name), $"'nexaloak mesh guests add {guest.Name}'"),
                guest.AddedUnixMs,
                [Fingerprints.Of(guest.SharedKey.ToBase64())],
                guest.Gate
            )),
            .. fleet.Relays.Relays.Values.Select(relay => new Credential(
                $"the keys of the relay {relay.Entry}",
                InOrder(Advised.DisableRelay(relay.Entry), Advised.EnableRelay(relay.Entry)),
                0,
                [Fingerprints.Of(relay.Secret.ToBase64())]
            )),
        ];

    /// <summary>A secret by its stored name. If its values are not known, the time at which it was set stands in for them.</summary>
    public static Credential OfSecret(FleetData fleet, string storedName)
    {
        SealedSecret? secret = fleet.Secrets.Secrets.GetValueOrDefault(storedName);
        (string name, long since) = (storedName.Split('.')[0], secret?.SetUnixMs ?? 0);
        ulong[] values = secret?.Values is { } known ? Fingerprints.Unpack(known) : [Fingerprints.Of($"{name} {(ulong)since}")];
        if (name.StartsWith(SecretNames.AuthorityPrefix, StringComparison.Ordinal))
        {
            string remedy = $"'nexaloak backup key' and a restore without the old CA, then 'nexaloak secrets remove {name}'";
            return new("the keys in the recovery file", remedy, since, values) { AuthorityRecord = name };
        }

        // Certificates are renewed one by one, so one of several keys may be older than the secret.
        bool isShared = name == SecretNames.DomainTls;
        return new(name, RemedyFor(name), isShared && values.Length > 1 ? 0 : since, values, isShared ? AllExitNodes : 0);
    }

    /// <summary>What is written into a VPN config, or sealed with it.</summary>
    public static Credential Of(FleetData fleet, VpnDocument config) =>
        new(
            "the keys and passwords in the VPN config",
            Advised.SetConfig(),
            0,
            [
                .. Fingerprints.FieldsOf(config.Text, VpnFields).Select(Fingerprints.Of),
                .. config.Inputs.Values.Length > 0 ? OfSecret(fleet, config.Inputs.Values).Values : [],
            ],
            AllExitNodes
        );

    /// <summary>Whether a server had it before the record's time.</summary>
    public bool WasOn(ExposureRecord server) =>
        SinceUnixMs < server.TimeUnixMs
        && (
            AuthorityRecord is null
                ? server.WasVoter || ExitNode == AllExitNodes || (ExitNode != 0 && ExitNode == server.RaftId)
                : AuthorityRecord == SecretNames.AuthorityOn(server.Server)
        );

    /// <summary>How an operator replaces a secret.</summary>
    public static Message RemedyFor(string secret) =>
        secret switch
        {
            SecretNames.Acme => Advised.IssueCertificate(),
            SecretNames.Clouds => Advised.ConfigureClouds(),
            SecretNames.Observers => Advised.SetObservers(),
            SecretNames.RecoverySaved => Advised.ConfirmRecoveryCopy(),
            SecretNames.Alerts => Advised.ConfigureAlerts(),
            SecretNames.Backup => Advised.SetBackupTarget(),
            SecretNames.AdminPath => $"'nexaloak secrets remove {secret} && nexaloak dns admin NAME'",
            SecretNames.ManageApi => Advised.ConfigureManageApi(),
            _ when SecretNames.IsPanelKey(secret) => Advised.RemoveSecret(secret),
            _ when secret.StartsWith("webhook-", StringComparison.Ordinal) => Advised.SetWebhook(),
            _ => Advised.SetSecret(secret),
        };

    private static Message InOrder(Message first, Message second) => Message.Of("in_order", $"{first:first}, then {second:second}");
}
