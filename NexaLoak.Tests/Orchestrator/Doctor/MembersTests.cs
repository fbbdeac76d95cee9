using NexaLoak.Tests.Orchestrator.ControlChannel;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Doctor;

/// <summary><c>nexaloak doctor</c> in a fleet whose members are not those of the configuration.</summary>
[Parallelizable]
[Long]
internal sealed class MembersTests
{
    [Test]
    public async Task The_founder_and_an_exit_node_try_the_voters_that_came_later()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        for (int number = 2; number <= 4; number++)
        {
            await fleet.AddAsync(number);
        }

        ProgramResult admitted = await ProgramRun.RunAsync("admit", "n2", "n3", "--authority", fleet.Authority, "--wait");
        admitted.Require();
        await SaysAsync(1, "ok", "n2, n3 can be reached.");
        await SaysAsync(4, "ok", "n1, n2, n3 can be reached.");

        await fleet.CrashAsync(3);
        await SaysAsync(1, "wrong", $"n3 can't be reached at {fleet.AddressOf(3)}:");
        await fleet.CrashAsync(4);
        await SaysAsync(1, "wrong", "n3 and n4 have crashed", check: "status");

        Task SaysAsync(int server, string state, string text, string check = "members") =>
            Eventually.HoldsAsync(
                async () =>
                    (await ProgramRun.RunAsync("doctor", "--config", fleet.FolderOf(server))).Output.Any(line =>
                        line.StartsWith($"{state, -7}{check, -13}{text}", StringComparison.Ordinal)
                    ),
                $"n{server} says: {text}"
            );
    }
}
