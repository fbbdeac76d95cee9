using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet.Relays;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>Ports of this server, as its system sees them: the fleet knows only of those that it has given itself.</summary>
internal static class EntryPorts
{
    /// <summary>Takes a port, by TCP and UDP, so that no other program gets it; <c>null</c> when one has it. Whoever connects there is sent away.</summary>
    public static IDisposable? Take(int port)
    {
        Socket stream = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        Socket datagram = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        var both = new Pair(stream, datagram);
        try
        {
            // Who only binds a port by TCP shares it with all who say that they may share it, as most servers do.
            stream.Bind(new IPEndPoint(IPAddress.Any, port));
            stream.Listen();
            datagram.Bind(new IPEndPoint(IPAddress.Any, port));
            _ = SendAwayAsync(stream);
            return both;
        }
        catch (SocketException)
        {
            both.Dispose();
            return null;
        }
    }

    /// <summary>The first port of a relay that another program has; <c>null</c> for none.</summary>
    public static int? FindTaken(Relay relay)
    {
        foreach (int port in relay.EntryPorts)
        {
            using IDisposable? taken = Take(port);
            if (taken is null)
            {
                return port;
            }
        }

        return null;
    }

    // The kernel leads users on before they get here. Until it does, a connection that nobody takes would look like one to a service that waits.
    private static async Task SendAwayAsync(Socket listener)
    {
        try
        {
            while (true)
            {
                (await listener.AcceptAsync().ConfigureAwait(false)).Dispose();
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The port is given back.
        }
    }

    private sealed record Pair(Socket Stream, Socket Datagram) : IDisposable
    {
        public void Dispose()
        {
            Stream.Dispose();
            Datagram.Dispose();
        }
    }
}
