using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Tests.Acceptance;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>A fleet of two voters, from the last release without standbys, is upgraded.</summary>
[Platform("Linux")]
[FaultCampaign]
internal sealed class TwoVoterFleetTests() : SandboxedFleetTests("a53b0f0")
{
    private static readonly string[] Servers = ["n1", "n2"];

    [Test]
    public async Task One_becomes_the_standby_when_the_upgrade_is_finished_and_its_loss_stops_nothing()
    {
        await ServeAsync(OwnProgram.In(await ReleasedProgram.BuildAsync(Version)), [.. Voters, "n4"]);
        await RunAsync("n1", "remove n4 --wait 0");
        await RunAsync("n1", "remove n3 --wait 0");
        await HasRolesAsync("leader", "voter");

        await ServeAsync(Current, "n2");
        await RunAsync("n1", "users add mixed");
        await ServeAsync(Current, "n1");
        await RunAsync("n2", "users add upgraded");
        await HasRolesAsync("leader", "voter");

        await RunAsync("n2", "upgrade finish");
        await HasRolesAsync("leader", "standby");
        await PublishesAsync(AddressOf("n1"), AddressOf("n2"));

        string voter = (string)(await GetAsync("n1", "status"))["leader"]!;
        string standby = Servers.Single(server => server != voter);
        await KillAsync(standby);
        await PublishesAsync(AddressOf(voter));
        await RunAsync(voter, "users add alone");
        await ServesAsync(AddressOf(voter), await IdOfAsync(voter, "alone"));

        // Its configuration file still lists three members.
        await ServeAsync(Current, voter);
        await RunAsync(voter, "users remove mixed");

        await ServeAsync(Current, standby);
        await PublishesAsync(AddressOf("n1"), AddressOf("n2"));
        await ServesAsync(AddressOf(standby), await IdOfAsync(voter, "alone"));
        await HasRolesAsync("leader", "standby");
    }

    private static string AddressOf(string server) => $"127.0.1.{server[1..]}";

    private Task HasRolesAsync(params string[] expected) => SettlesAsync($"the roles are {string.Join(", ", expected)}", async () =>
        {
            JsonArray servers = (await GetAsync("n1", "status"))["servers"]!.AsArray();
            string[] roles = [.. servers.Select(server => (string)server!["role"]!).Order(StringComparer.Ordinal)];
            return roles.SequenceEqual(expected) ? [] : [$"they are {string.Join(", ", roles)}"];
        });
}
