using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo;

/// <summary>Somebody who uses the VPN while people look around, so that there are a user and traffic to see.</summary>
/// <param name="fleet">The fleet.</param>
/// <param name="id">By which the servers know the user.</param>
internal sealed class ExampleUser(DemoFleet fleet, Guid id)
{
    private const string Name = "Anna";
    private const int MostFailures = 5;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>Lets the user in.</summary>
    /// <exception cref="DemoException">The fleet does not.</exception>
    public static async Task<ExampleUser> AddAsync(DemoFleet fleet, DemoServer leader, CancellationToken cancellationToken)
    {
        var request = new UserRequest(Name) { QuotaText = "10GB", ResetDays = 30 };
        return new(fleet, (await DemoUser.AddAsync(leader.DataDirectory, request, cancellationToken)).Id);
    }

    /// <summary>Asks for a page every other second, through another server when one fails.</summary>
    public async Task BrowseAsync(CancellationToken cancellationToken)
    {
        for (int turn = 0; ; turn++)
        {
            DemoServer server = fleet.Servers[turn % fleet.Servers.Count];
            await using VpnClient? client = server.IsAlive ? await server.StartClientAsync(id) : null;
            for (int failures = client is null ? MostFailures : 0; failures < MostFailures;)
            {
                await Task.Delay(Pause, cancellationToken);
                failures = await client!.GetsThroughAsync(cancellationToken) ? 0 : failures + 1;
            }

            await Task.Delay(Pause, cancellationToken);
        }
    }
}
