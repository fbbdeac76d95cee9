using System.Net;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up;

/// <summary>What the operator has asked of <c>nexaloak up</c>. A <c>null</c> stands for an option that was left out.</summary>
internal sealed record UpRequest(IReadOnlyList<SshTarget> Targets, string Domain)
{
    /// <summary>The Cloudflare token from a file or the environment.</summary>
    public CloudflareToken? Token { get; init; }

    /// <summary>The backup to restore.</summary>
    public OpenedBackup? Backup { get; init; }

    /// <summary>The directory of that backup, where a restore looks for geo files.</summary>
    public string BackupDirectory { get; init; } = ".";

    /// <summary>A private directory on this machine that is deleted after the run.</summary>
    public string Scratch { get; init; } = "";

    /// <summary>Whether the operator has agreed in advance to replace a panel.</summary>
    public bool ReplacesPanel { get; init; }

    /// <summary>Whether only the checks run.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The TCP port of the VPN service.</summary>
    public int? VpnPort { get; init; }

    /// <summary>The content of the recovery files that were named.</summary>
    public RecoveryFile Keys { get; init; } = RecoveryFile.Empty;

    /// <summary>The cluster that the backup or the recovery file is from.</summary>
    public string? Cluster => Backup?.Content.Cluster ?? Keys.Authority?.Cluster;

    /// <summary>The file of the Debian package.</summary>
    public string? Package { get; init; }

    /// <summary>The file of the VPN engine.</summary>
    public string? Engine { get; init; }

    /// <summary>Whether the distribution's V2Ray may replace an Xray that can't be downloaded.</summary>
    public bool AllowsV2Ray { get; init; }

    /// <summary>The public address of the only server, or else of this machine.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>Whether the ports of new servers stay untested.</summary>
    public bool SkipsPortCheck { get; init; }

    /// <summary><c>reality</c> or <c>tls</c>.</summary>
    public string? Preset { get; init; }

    /// <summary>The user whose subscription is printed.</summary>
    public string? User { get; init; }

    /// <summary>The countries from which Globalping is to test the servers, as typed.</summary>
    public string? Observe { get; init; }

    /// <summary>The fleet directory on this machine.</summary>
    public string? Directory { get; init; }
}
