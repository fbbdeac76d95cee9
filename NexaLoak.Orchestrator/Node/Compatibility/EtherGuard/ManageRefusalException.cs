namespace NexaLoak.Orchestrator.Compatibility.EtherGuard;

/// <summary>The manage API does not do what somebody wants of it. The message is the answer.</summary>
internal sealed class ManageRefusalException(int status, string message) : Exception(message)
{
    /// <summary>The answer's status.</summary>
    public int Status => status;
}
