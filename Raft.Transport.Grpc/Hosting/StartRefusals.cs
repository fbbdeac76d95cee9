using System.ComponentModel.DataAnnotations;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;
using Raft.Transport.Grpc.Security;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// Tells a refused start from a bug. Its exception leaves the host like any other. Only if nothing catches it, and the runtime is about to
/// abort the process, is it printed as a reason and turned into an exit code. Thread-safe.
/// </summary>
internal static class StartRefusals
{
    private static readonly ConditionalWeakTable<Exception, string> Reasons = [];
    private static int _isWatching;

    public static void WatchProcess()
    {
        if (Interlocked.Exchange(ref _isWatching, 1) == 0)
        {
            AppDomain.CurrentDomain.UnhandledException += static (_, thrown) => Exit(thrown.ExceptionObject as Exception);
        }
    }

    /// <summary>The exception that ends the start after a successful command. It has no reason to print.</summary>
    public static HostAbortedException CreateOrderlyEnd()
    {
        var end = new HostAbortedException("The Raft node has carried out a command instead of starting.");
        Reasons.Add(end, "");
        return end;
    }

    /// <summary>Creates a part of the node, and notes why that was refused.</summary>
    public static T Create<T>(Func<T> create)
    {
        try
        {
            return create();
        }
        catch (Exception error)
        {
            Note(error);
            throw;
        }
    }

    /// <summary>Marks an exception of the node's start as a refusal, if its type is one that the library refuses with.</summary>
    public static void Note(Exception error)
    {
        if (
            error
            is IOException
                or UnauthorizedAccessException
                or InvalidDataException
                or StorageCorruptedException
                or RecoveryRefusedException
                or CertificateException
                or ValidationException
                or InvalidOperationException
        )
        {
            Reasons.TryAdd(error, error.Message);
        }
    }

    /// <summary>Marks the failure of a server to bind its address as a refusal.</summary>
    /// <param name="error">What the server's start threw.</param>
    /// <param name="address">Names the address.</param>
    /// <param name="setting">Where to change it.</param>
    public static void NoteBinding(Exception error, string address, string setting)
    {
        if (error is IOException { InnerException: AddressInUseException })
        {
            Reasons.TryAdd(error, $"{error.Message} Stop the process that uses it, or change {setting}.");
        }
        else if (error is SocketException { SocketErrorCode: SocketError.AddressNotAvailable or SocketError.AccessDenied })
        {
            Reasons.TryAdd(error, $"Failed to bind to {address}: {error.Message}. Change {setting}.");
        }
    }

    /// <summary>The cause and the remedy; <c>null</c> unless the exception is a refusal.</summary>
    public static string? FindReason(Exception? error) =>
        error switch
        {
            null => null,
            _ when Reasons.TryGetValue(error, out string? reason) => reason,
            OptionsValidationException invalid when invalid.OptionsType == typeof(RaftHostOptions) => string.Join('\n', invalid.Failures),
            AggregateException { InnerExceptions: [var only] } => FindReason(only),
            _ => null,
        };

    private static void Exit(Exception? unhandled)
    {
        if (FindReason(unhandled) is not { } reason)
        {
            return;
        }

        if (reason.Length > 0)
        {
            Console.Error.WriteLine(reason);
        }

        Environment.Exit(reason.Length > 0 ? 1 : 0);
    }
}
