using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Reads the engine's configuration file, and parses it again only after it has changed. Thread-safe.</summary>
internal sealed class RunningConfiguration(IServiceHost host)
{
    private readonly Lock _gate = new();
    private (DateTime Written, long Length) _version;
    private string _withoutUsers = "";
    private HashSet<ulong> _users = [];

    /// <summary>A copy of the configuration without the fleet's users, and the numbers of those users.</summary>
    /// <returns><c>null</c> if there is no configuration yet.</returns>
    /// <exception cref="OperatorException">The file cannot be read.</exception>
    public (JsonObject Root, IReadOnlySet<ulong> Users)? Read()
    {
        try
        {
            lock (_gate)
            {
                var file = new FileInfo(host.File);
                if (!file.Exists)
                {
                    return null;
                }

                if (_version != (file.LastWriteTimeUtc, file.Length))
                {
                    _withoutUsers = ConfigFile.Read(host.File);
                    _users = new HashSet<ulong>(_users.Count);
                    _users.UnionWith(UserLists.LabelsIn(File.ReadLines(host.File)).Select(FleetUsers.NumberIn));
                    _version = (file.LastWriteTimeUtc, file.Length);
                }

                return (UserLists.Read(_withoutUsers), _users);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            throw new OperatorException($"the engine's configuration {host.File} cannot be read", error);
        }
    }
}
