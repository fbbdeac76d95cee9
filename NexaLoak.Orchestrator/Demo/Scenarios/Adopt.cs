using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>
/// The domain begins with records that somebody made by hand. The operator's command takes over those of the fleet's servers, in place; from then on such an
/// address leaves when its server dies. The record of a stranger stays as it is.
/// </summary>
internal sealed class Adopt : IScenario
{
    private const string Stranger = "198.51.100.77";
    private const string Comment = "first server, paid until June";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan CrashDeadline = TimeSpan.FromSeconds(15);

    /// <inheritdoc/>
    public string Name => "adopt";

    /// <inheritdoc/>
    public IReadOnlyList<NewDnsRecord> RecordsBefore(FleetPlan plan)
    {
        return
        [
            ByHand(plan.Nodes[0].Address.ToString()) with { Comment = Comment },
            ByHand(plan.Nodes[1].Address.ToString()) with { Proxied = true },
            ByHand(plan.Nodes[2].Address.ToString()) with { Ttl = 3600 },
            ByHand(Stranger) with { Comment = "the old website" },
        ];

        NewDnsRecord ByHand(string address) => new() { Type = "A", Name = plan.Domain, Content = address };
    }

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        EmulatedRecord[] before = [.. context.Cloud.Records.Where(record => !IsOurs(record))];
        EmulatedRecord stranger = before.Single(record => record.Content == Stranger);
        EmulatedRecord[] own = [.. before.Except([stranger])];
        DemoServer asked = await context.LeaderAsync(cancellationToken);

        await FindAsync(asked, own, cancellationToken);
        Require(context.Cloud.Records.Where(record => !IsOurs(record)).SequenceEqual(before), "The dry run changed a record.");
        CommandRun adopted = await CommandRun.RunAsync(["dns", "adopt", "--config", asked.Configuration], cancellationToken);
        Require(adopted.ExitCode == 0, $"'nexaloak dns adopt' failed with {ExitStatus.Describe(adopted.ExitCode)}: {adopted.Text}");
        bool taken = await context.Fleet.Board.WaitAsync(() => own.All(record => IsTaken(context.Cloud, record)), Deadline, cancellationToken);
        Require(taken, $"After {Deadline.TotalSeconds:0} s some records are not adopted. The command printed: {adopted.Text}");
        RequireInPlace(context.Cloud, own);
        await context.HealthyAsync(Deadline, cancellationToken);

        DemoServer victim = context.Fleet.Alive.First(server => server != context.Fleet.Leader && own.Any(record => record.Content == server.Address));
        await context.CrashAsync(victim, CrashDeadline, cancellationToken);
        Require(context.Cloud.Records.Contains(stranger), "The unrelated record was changed.");
        Require(context.Fleet.Board.Dns.Contains(Stranger), "The unrelated address was removed from DNS.");

        await context.Fleet.RestartAsync([victim]);
        await context.HealthyAsync(Deadline, cancellationToken);
    }

    // The fleet looks at the domain while it starts, and uses the command once all nodes have said that they know it.
    private static async Task FindAsync(DemoServer asked, EmulatedRecord[] own, CancellationToken cancellationToken)
    {
        CommandRun found = await Polling.UntilAsync(
            () => CommandRun.RunAsync(["dns", "adopt", "--dry-run", "--config", asked.Configuration], cancellationToken),
            ShowsAll, Deadline, cancellationToken);
        Require(ShowsAll(found), $"The manually created records were not found: {found.Text}");
        Require(found.Text.Contains(Comment, StringComparison.Ordinal), $"The dry run does not show the old comment: {found.Text}");
        Require(!found.Text.Contains(Stranger, StringComparison.Ordinal), $"The dry run shows the unrelated record: {found.Text}");

        bool ShowsAll(CommandRun run) =>
            run.ExitCode == 0 && own.All(record => run.Text.Contains(record.Content, StringComparison.Ordinal));
    }

    private static bool IsTaken(CloudflareEmulator cloud, EmulatedRecord record) =>
        cloud.Records.Any(now => now.Id == record.Id && IsOurs(now) && now is { Proxied: false, Ttl: 60 });

    private static void RequireInPlace(CloudflareEmulator cloud, EmulatedRecord[] own)
    {
        foreach (EmulatedRecord record in own)
        {
            string[] actions =
            [
                .. cloud.Journal.Entries.SelectMany(entry => entry.Changes)
                    .Where(change => change.Record.Content == record.Content)
                    .Select(change => change.Action),
            ];
            Require(actions is ["create", "update"],
                $"{record.Content} was not updated once and in place. The actions were: {string.Join(", ", actions)}.");
        }
    }

    private static bool IsOurs(EmulatedRecord record) => RecordOwner.TryParse(record.Comment, out _);

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new DemoException(otherwise);
        }
    }
}
