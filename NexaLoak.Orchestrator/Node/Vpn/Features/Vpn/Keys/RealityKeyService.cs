using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Keys;

/// <summary>Shows, creates and replaces the fleet's REALITY key, on a voter.</summary>
internal sealed class RealityKeyService(
    IFleetSecrets secrets,
    ISecretSealer sealer,
    FleetRequests requests,
    FleetUpdates updates,
    ImpactCheck check
)
{
    private const string Name = SecretNames.RealityKey;

    /// <summary>The public keys.</summary>
    /// <exception cref="OperatorException">The fleet has no key.</exception>
    public RealityKeyResponse Get()
    {
        FleetData fleet = requests.Fleet;
        SealedSecret stable = fleet.Secrets.Secrets.GetValueOrDefault(Name)
            ?? throw OperatorException.NotFound(
                "The fleet has no REALITY key yet. 'nexaloak vpn preset reality' creates one; "
                    + "to keep existing links, first run 'nexaloak vpn key import --file FILE'."
            );
        string latest = RevisionSecrets.Latest(fleet, Name);
        return new RealityKeyResponse(
            ReadPublicKey(Name),
            latest == Name ? null : ReadPublicKey(latest),
            RevisionSecrets.IsInUse(fleet, Name),
            RealityKeyCommands.SeizureOfStable(fleet) is not null,
            Timestamp.Of(stable.SetUnixMs),
            stable.Author
        );
    }

    /// <summary>Creates a key unless the fleet has one.</summary>
    /// <exception cref="OperatorException">The fleet refuses it.</exception>
    public async Task EnsureAsync(string author, CancellationToken cancellationToken)
    {
        if (!requests.Fleet.Secrets.Secrets.ContainsKey(Name))
        {
            await SendAsync(RealityKey.Generate(), author, onlyIfAbsent: true, cancellationToken);
        }
    }

    /// <summary>Makes a key the fleet's.</summary>
    /// <exception cref="OperatorException">It is compromised, it locks out all users, or the fleet refuses it.</exception>
    public async Task<RealityKeyUpdateResponse> SetAsync(RealityKey key, bool? force, string author, CancellationToken cancellationToken)
    {
        // A voter that lags must not miss the impact.
        FleetData before = await updates.ReadAsync(cancellationToken);
        if (before.RealityKeys.History.Contains(RealityKey.FingerprintOf(key.PrivateKey)))
        {
            throw OperatorException.Invalid("This is the fleet's public key, which every user knows. Import a private key.");
        }

        bool isChanged = before.Secrets.Secrets.GetValueOrDefault(RevisionSecrets.Latest(before, Name))?.Fingerprint != key.Fingerprint;
        AccessSetup after = check.Latest(before) with { RealityKey = key.PrivateKey };
        AccessImpact? impact = isChanged ? check.Require(check.Stable(before), after, force) : null;
        await SendAsync(key, author, onlyIfAbsent: false, cancellationToken);
        return new RealityKeyUpdateResponse(
            key.PublicKey,
            isChanged,
            RevisionSecrets.IsInUse(before, Name),
            RollingOut: RevisionSecrets.Latest(requests.Fleet, Name) != Name,
            impact is null ? null : ImpactText.Summary(impact),
            impact
        );
    }

    private async Task SendAsync(RealityKey key, string author, bool onlyIfAbsent, CancellationToken cancellationToken)
    {
        await sealer.SendSealedAsync(
            Name,
            key.PrivateKey,
            (keyNumber, sealedKey) =>
                new Command
                {
                    SetRealityKey = new SetRealityKey
                    {
                        Sealed = sealedKey,
                        KeyNumber = keyNumber,
                        Author = FleetRules.ToText(author),
                        Fingerprint = key.Fingerprint,
                        OnlyIfAbsent = onlyIfAbsent,
                    },
                },
            cancellationToken
        );
    }

    private string ReadPublicKey(string storedName) =>
        RealityKey.Parse(secrets.Read(storedName) ?? "")?.PublicKey
        ?? throw new OperatorException("This voter cannot read the REALITY key at the moment. Try again, or ask another voter.");
}
