using System.Diagnostics;
using System.Globalization;
using NexaLoak.Benchmarks.Fleet.Scale;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Benchmarks.Fleet;

/// <summary>How long one change of all users holds the state machine.</summary>
internal static class BulkChanges
{
    private const int Rounds = 5;
    private const long Now = 1_900_000_000_000;

    public static void Measure()
    {
        FleetData fleet = SeededUsers.Create(UserCommands.MostUsers, Now);
        Measure(fleet, "extended", new ChangeUsers { AddMs = 30 * TimeSpan.MillisecondsPerDay });
        Measure(fleet, "disabled", new ChangeUsers { Patch = new PatchUser { IsOff = true } });
        Measure(fleet, "deleted", new ChangeUsers { Removes = true });
    }

    private static void Measure(FleetData fleet, string what, ChangeUsers change)
    {
        change.Selection = UserSelections.Of(fleet.Users.Users.Values);
        var command = new Command
        {
            Term = 1,
            TimeUnixMs = Now,
            ChangeUsers = change,
        };
        double[] times = [.. Enumerable.Range(0, Rounds + 1).Select(_ => Time()).ToList().Skip(1).Order()];
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{fleet.Users.Users.Count:n0} users are {what}: {times[Rounds / 2]:0} ms ({times[0]:0} to {times[^1]:0})"
            )
        );

        double Time()
        {
            GC.Collect();
            long begun = Stopwatch.GetTimestamp();
            Transition done = FleetCommands.Apply(fleet, command, committedTerm: 1);
            TimeSpan elapsed = Stopwatch.GetElapsedTime(begun);
            int unchanged = done.Fleet.Users.Users.Values.Count(user => user == fleet.Users.Users[user.Name]);
            return done.Reply.Accepted && unchanged == 0
                ? elapsed.TotalMilliseconds
                : throw new InvalidOperationException($"{unchanged} users were not {what}. {done.Reply.Reason}");
        }
    }
}
