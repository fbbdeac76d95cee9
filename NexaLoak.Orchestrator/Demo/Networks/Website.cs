using System.Globalization;
using System.Net;
using NexaLoak.Orchestrator.Demo.Emulators;

namespace NexaLoak.Orchestrator.Demo.Networks;

/// <summary>The only website of the world. Its page is so long that a censor who lets the first packets pass can't hide.</summary>
internal sealed class Website : IAsyncDisposable
{
    /// <summary>Bytes of its longest page.</summary>
    public const int PageBytes = 400_000;

    /// <summary>Its URL through a VPN server, without a path.</summary>
    public const string Origin = "http://website.example.com";

    /// <summary>The URL that health checks and apps probe. The response is empty.</summary>
    public const string ProbeUrl = Origin + ProbePath;

    private const string ProbePath = "/generate_204";

    private readonly WebApplication _app;

    private Website(WebApplication app) => _app = app;

    /// <summary>Where a page of so many bytes is.</summary>
    public static string PathOf(int bytes) => string.Create(CultureInfo.InvariantCulture, $"/{bytes}");

    /// <summary>Where it is.</summary>
    public static IPEndPoint Place { get; } = new(NetworkWorld.Border, 80);

    /// <summary>Opens it.</summary>
    public static async Task<Website> OpenAsync(CancellationToken cancellationToken)
    {
        WebApplication app = EmbeddedHostLifetime.Build(kestrel => kestrel.Listen(Place));
        byte[] page = new byte[PageBytes];
        app.Run(context =>
        {
            if (context.Request.Path == ProbePath)
            {
                context.Response.StatusCode = StatusCodes.Status204NoContent;
                return Task.CompletedTask;
            }

            int bytes = int.TryParse(context.Request.Path.Value.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out int wanted) ? Math.Min(wanted, PageBytes) : PageBytes;
            context.Response.ContentLength = bytes;
            return context.Response.Body.WriteAsync(page.AsMemory(0, bytes), context.RequestAborted).AsTask();
        });
        await app.StartAsync(cancellationToken);
        return new Website(app);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
