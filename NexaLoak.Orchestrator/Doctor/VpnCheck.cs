using System.Net;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Looks whether a stopped node has its engine, if it is to run one, and whether the VPN service answers.</summary>
internal sealed class VpnCheck(TimeProvider time) : IDoctorCheck
{
    /// <inheritdoc/>
    public string Name => "vpn";

    /// <inheritdoc/>
    public async Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        VpnSettings settings = patient.Configuration.Vpn;
        var port = new IPEndPoint(patient.Configuration.Address, settings.Port);
        if (!patient.Votes && patient.Configuration.Edge is { } edge)
        {
            return !edge.IsEntry ? Finding.Wrong(EdgeSettings.NotOnExit(patient.Configuration.Self.Name))
                : !File.Exists(edge.Program) ? Finding.Wrong("An entry server needs HAProxy: run 'apt-get install haproxy'.")
                : Finding.Ok("HAProxy is installed, and starts with the node.");
        }

        string engine = "";

        // These programs belong to the service's user, so root must not run them.
        string[] received = [.. new UnpackedEngines(Path.Combine(patient.Configuration.DataDirectory, EngineShelf.Folder)).Names];
        if (settings.Run is VpnRun.Child && received.Length > 0)
        {
            engine = $"The fleet has installed {string.Join(", ", received.Order(StringComparer.Ordinal))}. ";
        }
        else if (settings.Run is not VpnRun.Elsewhere)
        {
            using var launcher = new ChildLauncher();
            engine = $"{(await EngineFinder.FindAsync(settings, launcher, cancellationToken)).Name} is installed. ";
        }

        return await AnswersAsync(port, cancellationToken) ? Finding.Ok($"{engine}The service answers on port {port.Port}.")
            : settings.Run is VpnRun.Elsewhere
                ? Finding.Wrong($"Nothing answers at {port}: start the VPN service, or set vpn.run so that the node runs it.")
            : Finding.Ok($"{engine}The service starts with the node.");
    }

    // Where the public address is translated, the server may not reach itself by it.
    private async Task<bool> AnswersAsync(IPEndPoint port, CancellationToken cancellationToken)
    {
        foreach (IPAddress address in (IPAddress[])[port.Address, IPAddress.Loopback])
        {
            if (await ServiceProbe.AskAsync(new IPEndPoint(address, port.Port), new HealthOptions(), time, cancellationToken) is ProbeResult.Success)
            {
                return true;
            }
        }

        return false;
    }
}
