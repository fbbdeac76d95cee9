using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Benchmarks.Servers;

/// <summary>Three voters with all the processes that the package runs, each server within limits, and their users.</summary>
internal sealed class CappedFleet(NetworkFleet fleet, double cores, int mebibytes) : IAsyncDisposable
{
    public const int Users = 10_000;

    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, ControlGroup> _groups = [];
    private int _clients;

    /// <summary>The limits of a machine, which are created on first use.</summary>
    public ControlGroup GroupOf(Machine machine) =>
        _groups.GetValueOrDefault(machine.Name) ?? (_groups[machine.Name] = new ControlGroup(cores, mebibytes));

    public static string IdOf(int user) => $"{user:x8}-0000-4000-8000-000000000000";

    /// <returns>The servers, with the leader first.</returns>
    public async Task<NetworkServer[]> StartAsync(CancellationToken cancellationToken)
    {
        fleet.Prepare = PrepareAsync;
        await DefaultFleet.FoundAsync(fleet, voters: 3, cancellationToken);
        string file = Path.Combine(fleet.Folder, "users.csv");
        IEnumerable<string> rows = Enumerable.Range(0, Users).Select(user => $"user{user},{IdOf(user)},90d,500GB,3");
        await File.WriteAllLinesAsync(file, rows.Prepend("name,uuid,expires,quota,devices"), cancellationToken);
        await fleet.Servers[0].CommandAsync(cancellationToken, "vpn", "rollout", "--wait");
        await ChangeUsersAsync(["import", file], Users, cancellationToken);
        string leader = $"{(await NetworkFleet.AskAsync(fleet.Servers[0], "status", cancellationToken))?.GetProperty("leader")}";
        return [.. fleet.Servers.OrderBy(server => server.Name != leader)];
    }

    /// <summary>Runs a command, and waits until all engines have this many users, and all servers are in DNS.</summary>
    public async Task ChangeUsersAsync(string[] command, int served, CancellationToken cancellationToken)
    {
        await fleet.Servers[0].CommandAsync(cancellationToken, ["users", .. command]);
        await NetworkFleet.ExpectAsync($"all servers have {served} users", HaveThemAsync, Timeout, cancellationToken);

        // A node writes the file after it has told its engine.
        async Task<bool> HaveThemAsync()
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            return DefaultFleet.Published(fleet).Length == fleet.Servers.Count
                && fleet.Servers.All(server => UserLists.LabelsIn(File.ReadLines(ConfigOf(server))).Distinct().Count() == served);
        }
    }

    /// <summary>The REALITY settings of the inbound on port 443.</summary>
    public JsonNode ReadReality() =>
        UserLists.Read(ConfigFile.Read(ConfigOf(fleet.Servers[0])))["inbounds"]!
            .AsArray()
            .First(inbound => $"{inbound!["port"]}" == "443")!["streamSettings"]!["realitySettings"]!;

    /// <summary>Starts the apps of users who have none yet, for one server.</summary>
    public async Task<Apps> StartAppsAsync(Machine server, CancellationToken cancellationToken)
    {
        var apps = new Apps(firstUser: Apps.Users * _clients++);
        await apps.StartAsync(fleet, server.Address, ReadReality(), cancellationToken);
        return apps;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ControlGroup group in _groups.Values)
        {
            await group.DisposeAsync();
        }
    }

    private static string ConfigOf(NetworkServer server) => Path.Combine(server.DataDirectory, "vpn.json");

    private async Task PrepareAsync(NetworkServer server, CancellationToken cancellationToken)
    {
        await DefaultFleet.RestoreDefaultsAsync(server, cancellationToken);
        JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(server.Configuration, cancellationToken))!;

        // Documentation addresses, which the outbound's redirect replaces.
        root["detection"]!["checkTargets"] = new JsonArray("http://203.0.113.80/0", "http://203.0.113.81/0");
        await File.WriteAllTextAsync(server.Configuration, root.ToJsonString(), cancellationToken);

        (ControlGroup group, string socket) = (GroupOf(server.Machine), Path.Combine(fleet.Folder, $"{server.Name}.sock"));
        string[] dataPlane =
        [
            "systemd-socket-activate",
            "--inetd",
            "--listen",
            socket,
            .. group.Run([.. OwnProgram.Command, "data-plane"]),
        ];
        await fleet.Launcher.StartAsync("data plane", server.Machine.Run(dataPlane));
        await NetworkFleet.ExpectAsync("the data plane listens", () => Task.FromResult(File.Exists(socket)), Timeout, cancellationToken);
        server.Program = group.Run(["env", $"NEXALOAK_DATA_PLANE={socket}", .. OwnProgram.Command]);
    }
}
