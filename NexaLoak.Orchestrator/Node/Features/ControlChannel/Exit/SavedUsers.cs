using Google.Protobuf;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>An exit node's users and their expiry dates, in the runtime directory: they survive a restart, but not a reboot.</summary>
internal sealed class SavedUsers(string runtimeDirectory, AuxiliaryFiles files)
{
    private readonly string _file = Path.Combine(runtimeDirectory, "users");

    /// <summary>What an earlier run has saved; <c>null</c> for nothing.</summary>
    public FleetUsers? Read() => files.Read(_file, content => FleetUsers.From(UsersRecord.Parser.ParseFrom(content)));

    /// <summary>Replaces the list. After a failure there is none, because an outdated one would lock newer users out.</summary>
    public void Write(FleetUsers users)
    {
        try
        {
            PrivateFile.Replace(_file, (users.ToRecord() ?? new UsersRecord()).ToByteArray());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Delete();
            throw;
        }
    }

    /// <summary>Deletes the list.</summary>
    public void Delete() => File.Delete(_file);
}
