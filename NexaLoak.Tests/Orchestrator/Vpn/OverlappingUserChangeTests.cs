using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Users;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>A user change that is committed while the previous one is being applied.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class OverlappingUserChangeTests
{
    private const string Template = """
        { "inbounds": [{
          "tag": "users", "port": "${port}", "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" }
        }] }
        """;

    private const string First = "11111111-1111-4111-8111-111111111111";
    private const string Second = "22222222-2222-4222-8222-222222222222";

    [Test]
    public async Task It_is_applied_without_waiting_for_the_periodic_pass()
    {
        FakeLog log = RolloutLog.Create(3);
        log.SetDocument(Template);
        new FakeRaft(log).Lead(1);
        var time = new ManualTimeProvider();
        await using var server = new RolloutServer(log, 3, time) { UpdatesUsersLive = true };
        await using IAsyncDisposable api = await UsersApiMock.StartAsync(Path.Combine(server.Folder, "users.sock"), (_, _) =>
            Task.CompletedTask
        );
        await server.StartAsync();
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.DocumentUses.ContainsKey("n3"), "n3 runs the config");
        var applied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        server.Host.OnConfigure = configuration =>
        {
            if (configuration.Contains(Second, StringComparison.Ordinal))
            {
                applied.TrySetResult();
            }
            else if (configuration.Contains(First, StringComparison.Ordinal))
            {
                log.Send(Add("second", Second));
            }
        };

        log.Require(Add("first", First));

        await Eventually.Holds(() => applied.Task.IsCompleted, "the second user is applied while the clock stands still");
    }

    private static Command Add(string name, string id) =>
        new()
        {
            SaveUsers = new SaveUsers
            {
                AreNew = true,
                Users =
                {
                    new UserRecord { Name = name, Id = id },
                },
            },
        };
}
