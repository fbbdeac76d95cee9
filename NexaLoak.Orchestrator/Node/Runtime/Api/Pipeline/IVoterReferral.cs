namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Registered on exit nodes only, which may not change the fleet.</summary>
internal interface IVoterReferral
{
    /// <summary>Tells the operator on which servers to run a command instead.</summary>
    string Message { get; }
}
