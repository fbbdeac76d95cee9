using System.CommandLine;
using System.ComponentModel;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>
/// <c>nexaloak keep-backup</c>: the background process that keeps the operator's backup current. It inherits the SSH login of a finished
/// command, so nobody waits for it, and it asks for no password.
/// </summary>
internal static class BackupKeepCommand
{
    private const string Name = "keep-backup";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan LockInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(5);

    // A script's commands then share one download.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private static readonly Argument<string> Profile = new("PROFILE") { Description = "The name of the fleet profile." };
    private static readonly Argument<string> Server = new("NAME") { Description = "The server of the inherited login." };

    public static Command Build()
    {
        var command = new Command(Name, "Update this machine's backup. Only other commands start this.") { Profile, Server };
        command.Hidden = true;
        command.SetAction(RunAsync);
        return command;
    }

    /// <summary>Hands a login over to the process, unless no backup can be due. It never fails the command.</summary>
    public static void Start(FleetProfile profile, NodeLogin login)
    {
        try
        {
            if (IsKept(login) && login.Status.Backup is { } copy && (copy.OnlyServer is not null || FolderOf(profile).IsDue(copy)))
            {
                login.Session.HandOver([.. ThisProgram.Command, Name, "--", profile.Domain, login.Server.Name]);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or Win32Exception)
        {
            Console.Error.WriteLine($"nexaloak: {Describe(profile, error.Message)}");
        }
    }

    /// <summary>Keeps the backup current during a command that stays connected, until it is cancelled.</summary>
    public static async Task WatchAsync(FleetProfile profile, NodeLogin login, CancellationToken cancellationToken)
    {
        while (IsKept(login))
        {
            try
            {
                await UpdateAsync(profile, login.Session, login.Server, cancellationToken);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                Console.Error.WriteLine($"nexaloak: {Describe(profile, error.Message)}");
                return;
            }

            await Task.Delay(WatchInterval, cancellationToken);
        }
    }

    /// <summary>Why the last attempt failed; <c>null</c> if it did not.</summary>
    public static string? LastFailure(FleetProfile profile)
    {
        try
        {
            return File.ReadAllText(FileOf(profile, "error"));
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return Describe(profile, error.Message);
        }
    }

    private static bool IsKept(NodeLogin login) =>
        login is { IsCurrent: true, Status.Backup: not null, Session.Target.IsLocal: false } && !BackupDownload.IsOnServer;

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        FleetProfile? profile = FleetProfile.Load(arguments.GetRequiredValue(Profile));
        if (profile?.Servers.FirstOrDefault(one => one.Name == arguments.GetRequiredValue(Server)) is not { } server)
        {
            throw OperatorException.Invalid("No fleet profile has that server. Run 'nexaloak backup save FILE' instead.");
        }

        await using var session = SshSession.Inherit(server.Target, await Console.In.ReadToEndAsync(cancellationToken));
        await UpdateAsync(profile, session, server, cancellationToken);
        return 0;
    }

    // One process downloads, and one waits to do so next. That one also covers the changes of every command that finds it waiting.
    private static async Task UpdateAsync(FleetProfile profile, SshSession session, FleetServer server, CancellationToken cancellationToken)
    {
        using FileStream? next = TryLock(FileOf(profile, "next"));
        if (next is null)
        {
            return;
        }

        await Task.Delay(Delay, cancellationToken);
        using FileStream running = await LockAsync(FileOf(profile, "running"), cancellationToken);
        await next.DisposeAsync();
        try
        {
            using var node = new OperatorClient(new SessionChannel(session, server), Timeout);
            BackupFolder folder = FolderOf(profile);
            string? warning = null;
            if (folder.IsDue(await node.CallAsync(BackupOperations.GetCopy, new EmptyRequest(), cancellationToken)))
            {
                await BackupDownload.RunAsync(node, folder.Add, isOffServers: true, text => warning = text, cancellationToken);
            }

            SetFailure(profile, warning);
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            SetFailure(profile, Describe(profile, error.Message));
        }
    }

    // No terminal is left to print to, so 'nexaloak status' does that.
    private static void SetFailure(FleetProfile profile, string? text)
    {
        if (text is null)
        {
            File.Delete(FileOf(profile, "error"));
        }
        else
        {
            PrivateFile.Replace(FileOf(profile, "error"), text);
        }
    }

    private static async Task<FileStream> LockAsync(string file, CancellationToken cancellationToken)
    {
        FileStream? held;
        while ((held = TryLock(file)) is null)
        {
            await Task.Delay(LockInterval, cancellationToken);
        }

        return held;
    }

    private static FileStream? TryLock(string file)
    {
        try
        {
            return new FileStream(file, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException error) when (error.HResult == (OperatingSystem.IsLinux() ? 11 : 35))
        {
            // EWOULDBLOCK: another process has the lock.
            return null;
        }
    }

    private static BackupFolder FolderOf(FleetProfile profile) => new(profile.BackupDirectory, TimeProvider.System);

    private static string FileOf(FleetProfile profile, string purpose) => Path.ChangeExtension(profile.FilePath, $"backup-{purpose}");

    private static string Describe(FleetProfile profile, string reason) =>
        $"The backup in {profile.BackupDirectory} was not updated: {reason} The next command tries again.";
}
