namespace NexaLoak.Tests.Orchestrator.Providers;

/// <summary>One method of a provider client, with the valid responses to its requests.</summary>
/// <param name="Client">The client's type.</param>
/// <param name="Method">The method's name.</param>
/// <param name="Responses">The bodies in order; an empty one stands for status 204.</param>
/// <param name="Expected">What <paramref name="RunAsync"/> returns for them.</param>
/// <param name="RunAsync">Calls the method on a new client, and summarizes what the fleet would act on.</param>
internal sealed record ProviderCall(
    Type Client,
    string Method,
    string[] Responses,
    string Expected,
    Func<ScriptedProvider, CancellationToken, Task<string>> RunAsync
)
{
    /// <summary>The summary of a call that failed in the way its interface documents.</summary>
    public const string Failed = "failed";

    /// <summary>The summary of a call that succeeded and returns nothing.</summary>
    public const string Done = "done";

    /// <summary>False where the protocol gives the response body no meaning.</summary>
    public bool ReadsBody { get; init; } = true;

    public override string ToString() => $"{Client.Name}.{Method}";
}
