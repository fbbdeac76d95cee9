using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>
/// Three servers join and are admitted. Then voters are lost one by one, the leader among them: each is replaced without anybody's doing, until no spare is left, which the
/// fleet complains about. The first that comes back gets the vote that nobody could take.
/// </summary>
internal sealed class LoseVoters : IScenario
{
    private const int Spares = 3;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(90);

    /// <inheritdoc/>
    public string Name => "lose-voters";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer[] founders = [.. context.Fleet.Servers.Where(server => !server.IsNewcomer)];
        var spares = new List<DemoServer>();
        while (spares.Count < Spares)
        {
            spares.Add(await Join.LetJoinAsync(context, cancellationToken));
        }

        string authority = Path.GetDirectoryName(Path.GetDirectoryName(founders[0].Configuration)!)!;
        await ScenarioContext.CommandAsync(cancellationToken, ["admit", .. spares.Select(server => server.Name), "--authority", authority]);
        for (int lost = 1; lost <= Spares; lost++)
        {
            DemoServer victim = lost == 1 ? await context.LeaderAsync(cancellationToken) : context.Fleet.Alive.First(founders.Contains);
            await context.KillAsync(victim);
            int replaced = lost;
            await context.ExpectAsync(
                () => Voters(context).Count == founders.Length && Voters(context).Count(name => spares.Exists(server => server.Name == name)) == replaced,
                Deadline, $"no server has replaced {victim.Name} as a voter", cancellationToken);
        }

        if (founders.Length > Spares)
        {
            DemoServer last = context.Fleet.Alive.First(founders.Contains);
            await context.KillAsync(last);
            await context.ExpectAsync(
                () => context.Reports(FindingCodes.VoterNotReplaced), Deadline, "the fleet does not ask for another voter",
                cancellationToken);
        }

        DemoServer back = founders.First(server => !server.IsAlive);
        await context.Fleet.RestartAsync([back]);
        await context.ExpectAsync(() => Voters(context).Contains(back.Name), Deadline, $"{back.Name} does not vote again", cancellationToken);
    }

    private static List<string> Voters(ScenarioContext context) =>
        [.. (context.Fleet.Board.Leader?.Servers ?? []).Where(server => server.Role is "leader" or "voter").Select(server => server.Id)];
}
