using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Users;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// Gives the service another configuration. The last one stays on the disk until the service has stayed up with the new one: a node that ends before goes back to it
/// at its next start.
/// </summary>
internal sealed class ConfigurationTrial(VpnSite site, IServiceHost host, EngineSupervisor service)
{
    // An engine accepts a port that is taken and an address that is another server's, and ends when it comes to listen there.
    private static readonly TimeSpan Probation = TimeSpan.FromSeconds(3);

    private readonly string _last = Path.Combine(site.DataDirectory, "vpn-last.json");

    // It is not tried again: that would cut the users' connections each time.
    private (string Configuration, string Why) _failed = ("", "");

    /// <summary>Lets the service run by a configuration, and restarts it unless it does already.</summary>
    /// <exception cref="OperatorException">The service does not stay up with it, and has the last one again.</exception>
    public async Task RunAsync(string configuration, CancellationToken stopping)
    {
        await GoBackAsync(stopping);
        string? last = await ReadAsync(host.File, stopping);
        if (last is not null && Core(last) == Core(configuration))
        {
            service.Start();
            return;
        }

        if (Core(configuration) == _failed.Configuration)
        {
            throw new OperatorException(_failed.Why);
        }

        if (last is not null)
        {
            PrivateFile.Replace(_last, last);
        }

        await host.ConfigureAsync(configuration, stopping);
        if (await service.TryOutAsync(Probation, stopping) is { } end && last is not null)
        {
            _failed = (Core(configuration), $"{end} Put that right, and set a document that differs or start the node again.");
            await GoBackAsync(stopping);
            throw new OperatorException(_failed.Why);
        }

        File.Delete(_last);
    }

    /// <summary>Goes back to the last configuration if a trial has not come to a good end.</summary>
    public async Task GoBackAsync(CancellationToken stopping)
    {
        if (await ReadAsync(_last, stopping) is not { } last)
        {
            return;
        }

        if (await ReadAsync(host.File, stopping) != last)
        {
            await host.ConfigureAsync(last, stopping);
            service.Restart();
        }

        File.Delete(_last);
    }

    // What the service has to be started again for.
    private string Core(string configuration) => site.UsersSocket.Length > 0 ? UserLists.Without(configuration) : configuration;

    private static async Task<string?> ReadAsync(string file, CancellationToken stopping) =>
        File.Exists(file) ? await File.ReadAllTextAsync(file, stopping) : null;
}
