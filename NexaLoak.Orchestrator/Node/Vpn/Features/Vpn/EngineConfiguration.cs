namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>An engine's configuration. With all users it has megabytes per inbound, so that form is only ever streamed.</summary>
/// <param name="WithoutUsers">Its text without the fleet's users.</param>
/// <param name="WriteTo">Writes all of it.</param>
internal sealed record EngineConfiguration(string WithoutUsers, Action<Stream> WriteTo)
{
    /// <summary>The one in a file, which must not change while the result is in use.</summary>
    public static EngineConfiguration In(string file) => new(ConfigFile.Read(file), content =>
        {
            using FileStream source = File.OpenRead(file);
            source.CopyTo(content);
        });
}
