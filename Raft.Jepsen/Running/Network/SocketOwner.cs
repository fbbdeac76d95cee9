using System.Globalization;
using System.Net;

namespace Raft.Jepsen.Running.Network;

/// <summary>Finds in <c>/proc</c> which process has made a TCP connection. Processes of the same user need no privileges.</summary>
internal static class SocketOwner
{
    private const int InodeField = 9;

    /// <summary>The link target that a descriptor of the socket has; <c>null</c> if there is no such IPv4 connection.</summary>
    public static string? FindSocket(IPEndPoint local, IPEndPoint remote)
    {
        string addresses = $" {Format(local)} {Format(remote)} ";
        return File.ReadLines("/proc/net/tcp").FirstOrDefault(line => line.Contains(addresses, StringComparison.Ordinal)) is { } found
            ? $"socket:[{found.Split(' ', StringSplitOptions.RemoveEmptyEntries)[InodeField]}]"
            : null;
    }

    /// <summary>Whether a process has a socket open. False if the process has ended.</summary>
    public static bool Has(int process, string socket)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries($"/proc/{process}/fd").Any(file => new FileInfo(file).LinkTarget == socket);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string Format(IPEndPoint endPoint) =>
        string.Create(CultureInfo.InvariantCulture, $"{BitConverter.ToUInt32(endPoint.Address.GetAddressBytes()):X8}:{endPoint.Port:X4}");
}
