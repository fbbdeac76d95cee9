using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace NexaLoak.Orchestrator.Demo.Emulators;

/// <summary>Leaves signals to the program around an embedded web application, which decides when that stops.</summary>
internal sealed class EmbeddedHostLifetime : IHostLifetime
{
    /// <summary>Builds such an application.</summary>
    public static WebApplication Build(Action<KestrelServerOptions> configure)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, EmbeddedHostLifetime>();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(configure);
        return builder.Build();
    }

    /// <inheritdoc/>
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
