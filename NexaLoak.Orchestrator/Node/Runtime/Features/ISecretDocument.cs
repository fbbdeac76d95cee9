namespace NexaLoak.Orchestrator.Features;

/// <summary>A secret that holds a feature's settings.</summary>
internal interface ISecretDocument
{
    string SecretName { get; }

    /// <summary>Why the feature could not use a text; <c>null</c> if it could.</summary>
    string? FindError(string text);
}
