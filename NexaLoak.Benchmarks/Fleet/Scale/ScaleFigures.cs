using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Benchmarks.Fleet.Scale;

/// <summary>Administration, subscriptions and memory with many users, a third of them online.</summary>
internal sealed class ScaleFigures(ScaleFleet fleet, ScaleClient client, int users)
{
    private const int Rounds = 5;
    private const int Requests = 40;
    private const int FirstTime = 1_500;
    private const int RepeatedUsers = 200;
    private const int Repeated = 5_000;
    private const int MinUsers = 10_000;

    // One before the rounds, and one in each. They count towards the fleet's limit.
    private const int NewUsers = Rounds + 1;

    // Spreads the rounds over several cycles of traffic reports.
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(16);

    private readonly List<(string What, double Value)> _samples = [];
    private readonly Random _random = new(1);

    public static async Task<int> RunAsync(string[] args)
    {
        int[] sizes = [MinUsers, UserCommands.MostUsers];
        string? program = null;
        foreach (string[] option in args.Chunk(2))
        {
            switch (option)
            {
                case ["--users", var text]
                    when int.TryParse(text, CultureInfo.InvariantCulture, out int size)
                        && size is >= MinUsers and <= UserCommands.MostUsers:
                    sizes = [size];
                    break;
                case ["--program", var file]:
                    program = Path.GetFullPath(file);
                    break;
                default:
                    await Console.Error.WriteLineAsync($"Usage: scale [--users {MinUsers}..{UserCommands.MostUsers}] [--program FILE]");
                    return 2;
            }
        }

        foreach (int size in sizes)
        {
            Console.WriteLine($"{size} users: median (minimum to maximum)");
            await using CloudflareEmulator dns = await CloudflareEmulator.StartAsync(
                new() { ZoneName = "example.com" },
                CancellationToken.None
            );
            await using var fleet = new ScaleFleet(dns, program);
            await fleet.StartAsync(size - NewUsers);
            using var client = new ScaleClient(fleet);
            await new ScaleFigures(fleet, client, size - NewUsers).MeasureAsync();
        }

        return 0;
    }

    private async Task MeasureAsync()
    {
        await client.ConnectNewUserAsync();
        await ScaleClient.UntilAsync(IsThirdOnlineAsync, "a third of the users are online");
        double[] processorSeconds = [.. fleet.Voters.Select(voter => voter.ProcessorSeconds)];
        for (int round = 0; round < Rounds; round++)
        {
            await Task.WhenAll(MeasureRoundAsync(round), Task.Delay(RoundTime));
        }

        _samples.AddRange(
            fleet.Voters.Select((voter, i) => ("voter: CPU time of all rounds, s", voter.ProcessorSeconds - processorSeconds[i]))
        );
        _samples.AddRange(fleet.Voters.Select(voter => ("voter: peak resident memory, MiB", voter.PeakResidentMiB)));
        _samples.Add(("exit node: peak resident memory, MiB", fleet.Exit.PeakResidentMiB));
        foreach (IGrouping<string, double> figure in _samples.GroupBy(sample => sample.What, sample => sample.Value))
        {
            double[] values = [.. figure.Order()];
            Console.WriteLine(
                FormattableString.Invariant($"  {figure.Key, -46} {values[values.Length / 2], 8:0.0} ({values[0]:0.0} to {values[^1]:0.0})")
            );
        }

        using var status = new StatusClient(TimeSpan.FromSeconds(10));
        if (
            (await status.GetAsync(fleet.VoterApi, CancellationToken.None)).SnapshotIndex <= SeededUsers.Index
            || !await IsThirdOnlineAsync()
        )
        {
            throw new InvalidOperationException("The figures are invalid: no snapshot was taken, or the users did not stay online.");
        }
    }

    private async Task MeasureRoundAsync(int round)
    {
        await TimeAsync("list page, p95, ms", Requests, () => ListAsync($"offset={_random.Next(users)}"));
        await TimeAsync("list page sorted by usage, p95, ms", Requests, () => ListAsync("sort=usage&descending=true"));
        await TimeAsync("list page of a search, p95, ms", Requests, () => ListAsync($"search=er_{_random.Next(1, 1_000)}"));
        await TimeAsync("edit, p95, ms", Requests, EditAsync);
        await TimeAsync("new user connects through the exit node, ms", 1, client.ConnectNewUserAsync);
        int[] unseen = [.. Enumerable.Range(1 + (round * FirstTime), FirstTime)];
        _samples.Add(("first-time subscriptions a second", await client.SubscribeAsync(unseen)));
        _samples.Add(
            ("repeated subscriptions a second", await client.SubscribeAsync(_random.GetItems(unseen[^RepeatedUsers..], Repeated)))
        );
    }

    private async Task TimeAsync(string what, int count, Func<Task> action)
    {
        double[] times = new double[count];
        for (int i = 0; i < count; i++)
        {
            long begun = Stopwatch.GetTimestamp();
            await action();
            times[i] = Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
        }

        _samples.Add((what, times.Order().ElementAt((int)Math.Ceiling(0.95 * count) - 1)));
    }

    private async Task<JsonElement> ListAsync(string query)
    {
        JsonElement page = await client.CallAsync(HttpMethod.Get, $"users?limit=50&{query}");
        return page.GetProperty("items").GetArrayLength() > 0
            ? page
            : throw new InvalidOperationException($"No user is listed for {query}.");
    }

    private async Task EditAsync()
    {
        (string name, string note) = (SeededUsers.NameOf(_random.Next(1, users)), $"paid {_random.Next()}");
        JsonElement user = await client.CallAsync(
            HttpMethod.Patch,
            $"users/{name}",
            new { note, expiresAt = DateTimeOffset.UtcNow.AddDays(100) }
        );
        if (user.GetProperty("note").GetString() != note)
        {
            throw new InvalidOperationException($"The edit did not change the note of {name}.");
        }
    }

    private async Task<bool> IsThirdOnlineAsync()
    {
        await fleet.RequireReportsAsync();
        JsonElement last = await client.CallAsync(HttpMethod.Get, $"users/{SeededUsers.NameOf(users / 3 * 3)}");
        return last.GetProperty("connectedDevices").GetInt32() == 1
            && last.GetProperty("online").GetBoolean()
            && (await ListAsync("online=true")).GetProperty("total").GetInt32() >= users / 3;
    }
}
