using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Joins the new servers, all at once.</summary>
internal sealed class JoinStage(UpPlan plan, FleetConnections connections, ServerConnection voter, UpProgress progress)
{
    // Below sshd's default MaxSessions, since all tokens come over the voter's one connection.
    private const int MaxAtOnce = 5;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        PlannedServer[] joining = [.. plan.NewServers.Where(server => !server.Founds)];
        string names = string.Join(", ", joining.Select(server => server.Name));
        progress.Begin("join", joining.Length > 0 ? $"adding {names} to the fleet" : "no server is left to join");
        if (
            joining.Length > 0
            && !plan.HasCheckedConfig
            && SharedTunnels.WarnOf(await voter.ReadConfigAsync(cancellationToken), [.. joining.Select(server => server.Name)])
                is { } warning
        )
        {
            progress.Detail(warning);
        }

        foreach (PlannedServer[] batch in joining.Chunk(MaxAtOnce))
        {
            await Task.WhenAll(batch.Select(server => JoinAsync(server, cancellationToken)));
        }
    }

    private async Task JoinAsync(PlannedServer server, CancellationToken cancellationToken)
    {
        (string name, string address) = (server.Name, server.Address.ToString());
        if (server.IsHalfJoined)
        {
            await voter.ChangeAsync($"undo the interrupted join of {name}", ["remove", name, "--wait", "0"], cancellationToken);
        }

        string token = await voter.AskAsync(["join-token", "--name", name, "--address", address, "--minutes", "20"], cancellationToken);
        string[] command = server.HasAddress ? ["join_fleet", "--address", address] : ["join_fleet"];
        command = server.Ipv6 is { } ipv6 ? [.. command, "--ipv6", ipv6.ToString()] : command;
        try
        {
            await connections[server.Facts.Host].StepAsync("join", command, token.Trim(), cancellationToken);
        }
        catch (OperatorException error) when (error.Error != ApiError.Unavailable)
        {
            throw new OperatorException($"{error.Message} A provider's firewall must allow TCP port {FleetPorts.Fleet}.", error);
        }

        progress.Detail($"{name}: joined as {address}");
    }
}
