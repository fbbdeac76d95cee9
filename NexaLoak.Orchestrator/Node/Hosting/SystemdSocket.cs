using System.Net.Sockets;
using System.Text;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Sends notifications to systemd. A failure is logged.</summary>
/// <param name="path">The value of <c>NOTIFY_SOCKET</c>: a path, or an abstract name that begins with <c>@</c>.</param>
/// <param name="logger">The log.</param>
internal sealed partial class SystemdSocket(string path, ILogger logger)
{
    public async Task SendAsync(string notification, CancellationToken cancellationToken)
    {
        try
        {
            // An abstract name begins with a zero, which no environment variable can hold.
            var systemd = new UnixDomainSocketEndPoint(path.StartsWith('@') ? $"\0{path[1..]}" : path);
            using var sender = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            await sender.SendToAsync(Encoding.UTF8.GetBytes(notification), systemd, cancellationToken);
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            LogNotSent(notification, path, error.Message);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Failed to send {News} to systemd at {Socket}: {Reason} systemd may consider the process hung and stop it: "
            + "check the unit's Type and NotifyAccess."
    )]
    private partial void LogNotSent(string news, string socket, string reason);
}
