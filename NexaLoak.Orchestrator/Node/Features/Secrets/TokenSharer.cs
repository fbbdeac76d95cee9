using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>
/// While this node leads, gives the fleet the DNS provider's token out of its own file as soon as a server has joined, which has no such file and may come to vote. In a fleet
/// whose servers were all founded with one, the files go on to count, until a voter is compromised: only a secret shows whether the token
/// has been replaced.
/// </summary>
internal sealed partial class TokenSharer(
    IRaft raft, FleetState state, FleetProposer proposer, SecretStore store, TokenFile file, TimeProvider time,
    ILogger<TokenSharer> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        if (file.Token is not { } token)
        {
            Complete();
            return;
        }

        FleetData fleet = state.View.Fleet;
        if (IsNeeded(fleet) && await file.TryReadAsync(lost).ConfigureAwait(false) is { } text
            && store.Seal(SecretNames.Cloudflare, text) is { } secret)
        {
            var set = new SetSecret { Name = SecretNames.Cloudflare, Author = "the founders", KeyNumber = secret.KeyNumber, Sealed = secret.Sealed };
            ByteString fingerprint = SecretFingerprints.Of(set.Name, text);
            var values = new SecretValues { Name = set.Name, Current = fingerprint, Replaced = fingerprint };
            await proposer.ProposeAsync(new Command { SetSecret = set, SecretValues = values }.BasedOn(fleet), term, lost).ConfigureAwait(false);
            LogShared(token.Source);
        }
    }

    private static bool IsNeeded(FleetData fleet) =>
        CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SetSecret)
        && !fleet.Secrets.Secrets.ContainsKey(SecretNames.Cloudflare)
        && (fleet.Nodes.Values.Any(node => node.RaftAddress.Length > 0)
            || (Leaks.AreRecorded(fleet) && Leaks.IsExposed(fleet, SecretNames.Cloudflare)));

    [LoggerMessage(
        LogLevel.Information,
        "Stored the token from {File} as a fleet secret, sealed for the voters. "
            + "The servers' token files are no longer used, and can be deleted.")]
    private partial void LogShared(string file);
}
