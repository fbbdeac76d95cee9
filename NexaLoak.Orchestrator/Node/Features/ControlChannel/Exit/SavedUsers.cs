using Google.Protobuf;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>An exit node's users and their expiry dates, in the runtime directory: they survive a restart, but not a reboot.</summary>
internal sealed class SavedUsers(string runtimeDirectory, AuxiliaryFiles files)
{
    // Earlier versions can't read appended changes, and never have more users than this.
    private const int MaxRewrittenUsers = 20_000;
    private const int UsersPerWrite = 200;

    private readonly string _file = Path.Combine(runtimeDirectory, "users");
    private FleetUsers? _saved;
    private int _appended;

    /// <summary>What an earlier run has saved; <c>null</c> for nothing.</summary>
    public FleetUsers? Read() =>
        files.Read(_file, content =>
            FleetUsers.None.Set(
                UsersRecord
                    .Parser.ParseFrom(content)
                    .Users.Reverse()
                    .DistinctBy(user => user.Name)
                    .Where(user => user.Id.Length > 0)
                    .Select(FleetUser.From)
            )
        );

    /// <summary>Updates the list. After a failure there is none, because an outdated one would lock newer users out.</summary>
    public void Write(FleetUsers users)
    {
        try
        {
            if (!TryAppend(users))
            {
                PrivateFile.Replace(_file, content => WriteRows(content, users.Users.Values.Select(user => user.ToRecord())));
                _appended = 0;
            }

            _saved = users;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Delete();
            throw;
        }
    }

    /// <summary>Deletes the list.</summary>
    public void Delete() => File.Delete(_file);

    private static void WriteRows(Stream content, IEnumerable<UserRecord> rows)
    {
        foreach (UserRecord[] some in rows.Chunk(UsersPerWrite))
        {
            content.Write(new UsersRecord { Users = { some } }.ToByteArray());
        }
    }

    // A later row replaces an earlier one of the same name, and a row without a UUID removes the user.
    private bool TryAppend(FleetUsers users)
    {
        if (_saved is null || users.Users.Count <= MaxRewrittenUsers || !File.Exists(_file))
        {
            return false;
        }

        _appended += users.ChangesSince(_saved).Count();
        if (_appended > users.Users.Count / 4)
        {
            return false;
        }

        using FileStream content = PrivateFile.Open(_file, FileMode.Append);
        WriteRows(
            content,
            users.Users.ChangesSince(_saved.Users).Select(user => user.After?.ToRecord() ?? new UserRecord { Name = user.Key })
        );
        return true;
    }
}
