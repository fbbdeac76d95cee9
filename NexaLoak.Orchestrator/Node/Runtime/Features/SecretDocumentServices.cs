namespace NexaLoak.Orchestrator.Features;

/// <summary>Registers the readers of secrets.</summary>
internal static class SecretDocumentServices
{
    /// <summary>Lets a registered reader check the values that an operator stores in its secret directly.</summary>
    public static IServiceCollection CheckSecretWith<TReader>(this IServiceCollection services)
        where TReader : ISecretDocument => services.AddSingleton<ISecretDocument>(provider => provider.GetRequiredService<TReader>());
}
