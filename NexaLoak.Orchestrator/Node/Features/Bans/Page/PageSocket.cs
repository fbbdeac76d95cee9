using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace NexaLoak.Orchestrator.Features.Bans.Page;

/// <summary>The Unix socket through which the VPN service hands on whoever asks for the observers' page.</summary>
internal static class PageSocket
{
    private const string FileName = "page.sock";

    /// <summary>Where it lies in a folder that the service reads.</summary>
    public static string PathIn(string folder) => Path.Combine(folder, FileName);

    /// <summary>Listens once the server starts.</summary>
    public static void ListenPage(this KestrelServerOptions kestrel, string path) => kestrel.ListenUnixSocket(path, listen => listen.Use(next => connection =>
    {
        connection.Features.Set(new PageConnection());
        return next(connection);
    }));

    /// <summary>Answers whoever comes through the socket, and leaves all others to what follows.</summary>
    public static void UsePage(this WebApplication app) => app.Use(next => context => context.Features.Get<PageConnection>() is null
        ? next(context)
        : context.RequestServices.GetRequiredService<ObserversPage>().AnswerAsync(context));

    private sealed class PageConnection;
}
