using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Voting;

/// <summary>
/// Keeps a voter's files in line with the state: the revocations that its Raft port goes by, and its own certificate when the operator has issued another. Steps back when
/// the cluster has taken its vote away, or never calls.
/// </summary>
internal sealed partial class VoterCredentials(
    VoterFiles files, Standing standing, IRaft raft, FleetState state, IHostApplicationLifetime lifetime, TimeProvider time,
    ILogger<VoterCredentials> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // Longer than the leader waits for a server that it has called.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private string _told = "";
    private readonly long _startedAt = time.GetTimestamp();

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        RaftStatus status = raft.Status;
        FleetMembership membership = state.View.Fleet.Membership;
        Replace(files.Revocations, string.Join('\n', membership.Revocations));
        if (state.View.Fleet.NodeByRaftId(raft.Id.Value) is { } self && membership.Admissions.TryGetValue(self.Name, out Admission? admission))
        {
            Replace(files.Certificate, admission.Certificate, present => IsRenewal(present, admission.Certificate));
        }

        bool isForgotten = status.Configuration.IsEmpty && Time.GetElapsedTime(_startedAt) > Patience;
        if (status.IsRemoved || isForgotten)
        {
            standing.StepBack();
            LogStepsBack();
            lifetime.StopApplication();
            Complete();
            return Task.CompletedTask;
        }

        return Task.CompletedTask;
    }

    // An operator may have put another one there by hand, also with another key.
    private static bool IsRenewal(string present, string admitted)
    {
        try
        {
            using var before = X509Certificate2.CreateFromPem(present);
            using var after = X509Certificate2.CreateFromPem(admitted);
            return after.NotAfter > before.NotAfter && after.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(before.PublicKey.ExportSubjectPublicKeyInfo());
        }
        catch (CryptographicException)
        {
            // Half of a file that is being written: it is looked at again.
            return false;
        }
    }

    private void Replace(string file, string content, Func<string, bool>? isOld = null)
    {
        try
        {
            string? present = File.Exists(file) ? File.ReadAllText(file) : null;
            if (content.Length > 0 && present != content && (present is null || isOld is null || isOld(present)))
            {
                PrivateFile.Replace(file, content);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Health.ReportTransient(error);
            if (_told != error.Message)
            {
                _told = error.Message;
                LogNotWritten(file, error.Message);
            }
        }
    }

    [LoggerMessage(LogLevel.Information, "This server is no longer a voter. It continues as an exit node.")]
    private partial void LogStepsBack();

    [LoggerMessage(LogLevel.Error, "Failed to update {File}: {Reason} Give the node's user write access to it.")]
    private partial void LogNotWritten(string file, string reason);
}
