using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Net;
using Microsoft.Extensions.Options;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Transport.Grpc.Codec;
using Raft.Transport.Grpc.Peers;
using Raft.Transport.Grpc.Security;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Validates a node's options. Each error names the key and the remedy.</summary>
/// <param name="section">The section's path, which prefixes the keys in messages.</param>
internal sealed class RaftHostOptionsValidator(string section) : IValidateOptions<RaftHostOptions>
{
    private const int MinTokenLength = 16;

    public ValidateOptionsResult Validate(string? name, RaftHostOptions options)
    {
        string[] problems = options.VerifyBackup is [_, ..] ? [.. Verification(options)]
            : [.. Identity(options), .. Members(options), .. Tls(options), .. Listen(options), .. Node(options), .. Limits(options)];
        return problems.Length == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(problems);
    }

    /// <summary>True if the node uses plaintext: it has no credentials, and plaintext is allowed.</summary>
    public static bool IsPlaintext(RaftHostOptions options)
        => options.Transport.AllowPlaintextOnLoopback && options.Tls is { Certificate: null, Key: null, Authority: null, Revoked: null };

    private IEnumerable<string> Verification(RaftHostOptions options)
    {
        if (options.Inspect)
        {
            yield return $"{section}:VerifyBackup cannot be combined with Inspect: run one after the other.";
        }

        if (!File.Exists(options.VerifyBackup))
        {
            yield return $"{section}:VerifyBackup '{options.VerifyBackup}' does not exist: set it to a backup file, or remove the key.";
        }
    }

    private IEnumerable<string> Identity(RaftHostOptions options)
    {
        if (!NodeIdentity.IsValidClusterId(options.ClusterId))
        {
            string state = string.IsNullOrEmpty(options.ClusterId) ? "is missing" : $"'{options.ClusterId}' is not valid";
            yield return $"{section}:ClusterId {state}: name the cluster with 1 to {NodeIdentity.MaxClusterIdLength} lower-case letters, digits, dots, hyphens "
                + "and underscores, the same on all nodes.";
        }

        if (options.NodeId == 0)
        {
            yield return $"{section}:NodeId is missing: set it to the number of this node"
                + (options.Join ? ", which no other member may have." : $", one of the keys of {section}:Peers.");
        }
    }

    private IEnumerable<string> Members(RaftHostOptions options)
    {
        if (options.Peers.Count == 0 && !options.Join)
        {
            yield return $"{section}:Peers is empty: list all members, this node too, such as {section}:Peers:1 = https://10.0.0.1:7000. Set {section}:Join to true "
                + "instead for a node that joins a cluster.";
            yield break;
        }

        if (options.Restore is not null && (options.Join || !File.Exists(options.Restore)))
        {
            yield return options.Join ? $"{section}:Restore cannot be combined with Join: a joining node gets the leader's state. Remove one."
                : $"{section}:Restore '{options.Restore}' does not exist: set it to a backup file, or remove the key.";
        }

        foreach ((string id, string address) in options.Peers)
        {
            if (Member(id, address, options) is { } problem)
            {
                yield return problem;
            }
        }

        foreach (IGrouping<string, string> shared in options.Peers.GroupBy(static p => p.Value, static p => p.Key).Where(static g => g.Count() > 1))
        {
            yield return $"{section}:Peers gives the address {shared.Key} to the nodes {string.Join(" and ", shared)}: each needs one of its own.";
        }

        if (options.NodeId != 0 && !options.Peers.ContainsKey(options.NodeId.ToString(CultureInfo.InvariantCulture)))
        {
            if (!options.Join)
            {
                yield return $"{section}:Peers does not list this node: add {section}:Peers:{options.NodeId}, or correct {section}:NodeId.";
            }
            else if (options.Listen is null)
            {
                yield return $"{section}:Listen is missing: set it, or {section}:Peers:{options.NodeId} to the address at which others reach this node.";
            }
        }
    }

    private string? Member(string id, string address, RaftHostOptions options)
    {
        if (!ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number) || number == 0
            || number.ToString(CultureInfo.InvariantCulture) != id)
        {
            return $"{section}:Peers:{id} names no node: use numbers from 1 as keys.";
        }

        string? problem = PeerAddress.Read(address, haveCertificate: !IsPlaintext(options), options.Transport.AllowPlaintextOnLoopback).Problem;
        return problem is null ? null : $"{section}:Peers:{id}: {problem}.";
    }

    private IEnumerable<string> Tls(RaftHostOptions options)
    {
        if (IsPlaintext(options))
        {
            yield break;
        }

        (string Key, string? Value, string What)[] files =
        [
            ("Certificate", options.Tls.Certificate, "this node's certificate"),
            ("Key", options.Tls.Key, "the private key of this node's certificate"),
            ("Authority", options.Tls.Authority, "the certificate of the cluster's authority"),
        ];
        foreach ((string key, _, string what) in files.Where(static f => string.IsNullOrEmpty(f.Value)))
        {
            yield return $"{section}:Tls:{key} is missing: set it to the PEM file with {what}.";
        }

        if (options.Tls.Revoked is { Length: 0 })
        {
            yield return $"{section}:Tls:Revoked is empty: set it to the PEM file with the revocation lists, or leave it out.";
        }
    }

    private IEnumerable<string> Listen(RaftHostOptions options)
    {
        if (options.Listen is null or RaftHostOptions.ListenNowhere)
        {
            yield break;
        }

        if (!IPEndPoint.TryParse(options.Listen, out IPEndPoint? endPoint) || endPoint.Port == 0)
        {
            yield return $"{section}:Listen '{options.Listen}' is not an address: use IP:PORT, or '{RaftHostOptions.ListenNowhere}'.";
        }
        else if (IsPlaintext(options) && !IPAddress.IsLoopback(endPoint.Address))
        {
            yield return $"{section}:Listen '{options.Listen}' would be open without TLS: use a loopback address, or set the files of {section}:Tls.";
        }
    }

    private IEnumerable<string> Node(RaftHostOptions options)
    {
        (string Key, bool Holds, string Bound)[] rules =
        [
            ("TickInterval", options.TickInterval > TimeSpan.Zero && options.TickInterval <= RaftNodeOptions.MaxTickInterval, "greater than zero, such as 00:00:00.1, and at most a minute"),
            ("MaxStaleness", options.MaxStaleness > TimeSpan.Zero, "greater than zero, such as 00:00:01"),
            ("ChecksumInterval", options.ChecksumInterval > TimeSpan.Zero, "greater than zero, such as 00:00:10"),
            ("StopTimeout", options.StopTimeout > TimeSpan.Zero, "greater than zero, such as 00:00:00.9"),
            ("AdminToken", options.AdminToken?.Trim() is null or "" || IsToken(options.AdminToken.Trim()),
                $"at least {MinTokenLength} printable ASCII characters, such as the output of 'openssl rand -hex 32'"),
            ("MailboxCapacity", options.MailboxCapacity >= 1, "at least 1"),
            ("EventCapacity", options.EventCapacity >= 1, "at least 1"),
            ("MaxWriteStallTicks", options.MaxWriteStallTicks >= 1, $"at least 1; a few times {section}:Consensus:ElectionTicks is typical"),
            ("MaxSlowDiskTicks", options.MaxSlowDiskTicks >= 0, "at least 0, which disables the transfer from a slow disk"),
            ("MaxApplyBacklog", options.MaxApplyBacklog >= 1, "at least 1"),
            ("MaxApplyStallTicks", options.MaxApplyStallTicks >= 1, "at least 1; more than the longest normal call of the state machine"),
            ("MailboxBytes", options.MailboxBytes >= options.Consensus.MaxEntryBytes,
                $"at least {options.Consensus.MaxEntryBytes}, to hold one command of {section}:Consensus:MaxEntryBytes; raise it, or lower that"),
        ];
        return rules.Where(static rule => !rule.Holds).Select(rule => $"{section}:{rule.Key} must be {rule.Bound}.");
    }

    private static bool IsToken(string text) => text.Length >= MinTokenLength && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    private IEnumerable<string> Limits(RaftHostOptions options)
    {
        (string, Action)[] sections =
        [
            ("Consensus", (options.Consensus with { TickMicroseconds = TickMicroseconds(options) }).Validate), ("Snapshots", options.Snapshots.Validate), ("Transport", options.Transport.Validate),
            ("Groups", options.Groups.Validate),
        ];
        foreach ((string key, Action validate) in sections)
        {
            if (ProblemOf(validate) is { } problem)
            {
                yield return $"{section}:{key}: {problem}";
            }
        }

        long entries = Math.Max(options.Consensus.MaxAppendBytes, options.Consensus.MaxEntryBytes + (long)Entry.Overhead);
        long chunk = GrpcTransportOptions.FrameFor(0) + options.Consensus.SnapshotChunkBytes + ChunkDecoder.MaxConfigurationBytes;
        long needed = Math.Max(GrpcTransportOptions.FrameFor(entries), chunk);
        if (options.Transport.MaxFrameBytes < needed)
        {
            yield return $"{section}:Transport:MaxFrameBytes must be at least {needed}, to hold what {section}:Consensus:MaxAppendBytes, MaxEntryBytes and "
                + "SnapshotChunkBytes allow.";
        }
    }

    // Another key tells the length of a tick, and what is wrong with it.
    private static long TickMicroseconds(RaftHostOptions options)
        => (long)Math.Clamp(options.TickInterval.TotalMicroseconds, 1, RaftNodeOptions.MaxTickInterval.TotalMicroseconds);

    private static string? ProblemOf(Action validate)
    {
        try
        {
            validate();
            return null;
        }
        catch (ValidationException e)
        {
            return e.Message;
        }
    }
}
