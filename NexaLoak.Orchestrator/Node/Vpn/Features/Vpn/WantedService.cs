using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>What a service has to run by.</summary>
/// <param name="Version">Version of the fleet's document; 0 before the first.</param>
/// <param name="Inside">The networks that its users don't reach.</param>
/// <param name="Certificate">The certificate of the domain, with its key.</param>
internal sealed record WantedService(ulong Version, IReadOnlyList<string> Inside, string Certificate = "")
{
    /// <summary>The fleet's REALITY private key; empty while no template uses one.</summary>
    public string RealityKey { get; init; } = "";

    /// <summary>The address that the domain announces for the server.</summary>
    public string Address { get; init; } = "";

    /// <summary>Whether that is an additional address, from which the kernel does not send by itself.</summary>
    public bool HasSecondaryAddress { get; init; }

    /// <summary>Whether the site's port is closed to other machines.</summary>
    public bool HidesSite { get; init; }

    /// <summary>Whether the inbounds that only public servers have are left out.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>The admin name's certificate, with its key; empty for none.</summary>
    public string AdminCertificate { get; init; } = "";

    /// <summary>The kind of engine that the configuration is for.</summary>
    public EngineKind Engine { get; init; }

    /// <summary>The engine versions on this server. A new one is a reason to retry a configuration that was refused.</summary>
    public string Stock { get; init; } = "";

    /// <summary>Whether a geo file has yet to arrive.</summary>
    public bool AwaitsFiles { get; init; }

    /// <summary>The fleet's users.</summary>
    public FleetUsers Users { get; init; } = FleetUsers.None;

    /// <summary>A digest of those for whom the service has to be started again; 0 where it takes them while it runs.</summary>
    public ulong UsersAtStart { get; init; }

    /// <summary>Whether this is a candidate that has yet to pass its checks on this server.</summary>
    public bool IsOnTrial { get; init; }

    /// <summary>
    /// True when a service that runs by this one does for <paramref name="other"/> as well. An address that has gone may stay blocked: a restart would cut the users'
    /// connections, and another one once it is back.
    /// </summary>
    public bool Covers(WantedService other) => IsSameRevision(other) && Address == other.Address && UsersAtStart == other.UsersAtStart
        && HidesSite == other.HidesSite && IsPrivate == other.IsPrivate && AdminCertificate == other.AdminCertificate
        && HasSecondaryAddress == other.HasSecondaryAddress && !other.Inside.Except(Inside).Any();

    /// <summary>Whether both have the same template, secrets and kind of engine.</summary>
    public bool IsSameRevision(WantedService other) =>
        Version == other.Version && Certificate == other.Certificate && RealityKey == other.RealityKey && Engine == other.Engine;

    /// <summary>A successful attempt to apply it.</summary>
    public ConfigAttempt ToAttempt() => new(Version, Certificate, RealityKey) { Engine = Engine, AdminCertificate = AdminCertificate };

    /// <summary>True when nothing differs.</summary>
    public bool IsSameAs(WantedService other) => Covers(other) && other.Covers(this) && ReferenceEquals(Users, other.Users)
        && Stock == other.Stock && AwaitsFiles == other.AwaitsFiles && IsOnTrial == other.IsOnTrial;
}
