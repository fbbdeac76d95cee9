namespace NexaLoak.Orchestrator.Features;

/// <summary>Reads the clocks of the voters other than this node.</summary>
internal interface IVoterClocks
{
    /// <summary>One element for each voter that was asked: <c>null</c> if it did not answer in time, or is of an earlier version.</summary>
    Task<ClockReading?[]> ReadAsync(CancellationToken cancellationToken);
}
