using System.Security.Cryptography;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// Gives the service another configuration. The last one stays on the disk until the service has stayed up with the new one: a node that ends before goes back to it
/// at its next start. A candidate's trial lasts until the fleet knows that it has passed its checks.
/// </summary>
internal sealed class ConfigurationTrial(VpnSite site, IServiceHost host, EngineSupervisor service, TimeProvider time)
{
    // An engine accepts a port that is taken and an address that is another server's, and ends when it comes to listen there.
    private static readonly TimeSpan Probation = TimeSpan.FromSeconds(3);

    // The engine may have exited for another reason, so a failed configuration gets one more trial.
    private static readonly TimeSpan SecondTrialDelay = TimeSpan.FromMinutes(3);

    private readonly string _last = Path.Combine(site.DataDirectory, "vpn-last.json");

    // Otherwise it is not tried while the restored engine keeps running: that would cut the users' connections each time. If that engine
    // exits too, the configuration may not have been the cause.
    private (string Configuration, string Why) _failed = ("", "");
    private int _restoredRun;
    private long? _firstFailure;

    /// <summary>Whether the last configuration is still on the disk, because a trial has not ended.</summary>
    public bool IsOpen => File.Exists(_last);

    /// <summary>Ends the trial: the service keeps its configuration.</summary>
    public void Confirm()
    {
        if (IsOpen)
        {
            File.Delete(_last);
        }
    }

    /// <summary>Whether the service has this configuration, apart from what it takes without a restart.</summary>
    public bool IsCurrent(EngineConfiguration configuration) => Read(host.File) is { } current && Core(current) == Core(configuration);

    /// <summary>Allows another trial of the configuration that failed.</summary>
    public void ForgetFailure() => _failed = ("", "");

    /// <summary>Lets the service run by a configuration, and restarts it unless it does already. <see cref="Confirm"/> must follow.</summary>
    /// <param name="configuration">The configuration.</param>
    /// <param name="startupTime">How long the engine may need until it listens. It extends the trial.</param>
    /// <param name="stopping">Ends the wait.</param>
    /// <returns>Why the engine does not stay up with it, and has the last one again; <c>null</c> on success.</returns>
    /// <exception cref="OperatorException">The engine was not started, for example because the disk is full. A later try may succeed.</exception>
    public async Task<string?> RunAsync(EngineConfiguration configuration, TimeSpan startupTime, CancellationToken stopping)
    {
        await GoBackAsync(stopping);
        if (IsCurrent(configuration))
        {
            service.Start();
            return null;
        }

        bool hasFailed = Core(configuration) == _failed.Configuration;
        if (hasFailed && service.Runs <= _restoredRun && !(_firstFailure is { } at && time.GetElapsedTime(at) >= SecondTrialDelay))
        {
            return _failed.Why;
        }

        EngineConfiguration? last = Read(host.File);
        if (last is not null)
        {
            PrivateFile.Replace(_last, last.WriteTo);
        }

        await host.ConfigureAsync(configuration.WriteTo, stopping);
        int runs = service.Runs;
        if (await service.TryOutAsync(startupTime + Probation, stopping) is { } end && last is not null)
        {
            bool wasStarted = service.Runs != runs;
            if (wasStarted)
            {
                (_failed, _firstFailure) = ((Core(configuration), end), hasFailed ? null : time.GetTimestamp());
            }

            await GoBackAsync(stopping);
            return wasStarted ? _failed.Why : throw new OperatorException(end);
        }

        ForgetFailure();
        return null;
    }

    /// <summary>Goes back to the last configuration if a trial has not come to a good end.</summary>
    /// <returns>Whether the service restarts.</returns>
    public async Task<bool> GoBackAsync(CancellationToken stopping)
    {
        if (Read(_last) is not { } last)
        {
            return false;
        }

        bool differs = Read(host.File) is not { } current || Hash(current) != Hash(last);
        if (differs)
        {
            await host.ConfigureAsync(last.WriteTo, stopping);
            _restoredRun = service.Runs + 1;
            service.Restart();
        }

        File.Delete(_last);
        return differs;
    }

    // What the service has to be started again for.
    private string Core(EngineConfiguration configuration) => site.UsersSocket.Length > 0 ? configuration.WithoutUsers : Hash(configuration);

    private static EngineConfiguration? Read(string file) => File.Exists(file) ? EngineConfiguration.In(file) : null;

    private static string Hash(EngineConfiguration configuration)
    {
        using var hash = SHA256.Create();
        using (var content = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write))
        {
            configuration.WriteTo(content);
        }

        return Convert.ToHexString(hash.Hash!);
    }
}
