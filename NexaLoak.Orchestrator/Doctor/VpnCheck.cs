using System.Net;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Looks whether the engine is there, if the node is to run it, and whether the VPN service answers.</summary>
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
                : !patient.IsRunning ? Finding.Ok("HAProxy is installed, and starts with the node.")
                : await AnswersAsync(port, cancellationToken) ? Finding.Ok($"The edge proxy answers on port {port.Port}.")
                : Finding.Wrong($"The edge proxy does not answer at {port}: see the node's log for the cause.");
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

        if (patient.Status?.Vpn?.Error is { } error)
        {
            return Finding.Wrong($"{engine}{error}");
        }

        if (patient.Status is { } status && FailingProgram(status) is { } program)
        {
            return Finding.Wrong($"{engine}{program} does not start, or keeps crashing: 'nexaloak servers logs {status.Node}' shows why.");
        }

        // An overloaded engine may answer too late for the probe below.
        if (patient.Status?.Problems?.FirstOrDefault(problem => IsOverloadOf(patient.Status.Node, problem)) is { } overload)
        {
            return Finding.Hint($"{engine}{overload.Headline}. {overload.Doing} If it lasts, add a server.");
        }

        if (await AnswersAsync(port, cancellationToken))
        {
            string answers = $"{engine}The service answers on port {port.Port}.";
            return patient.Status?.Vpn?.Warning is { } warning ? Finding.Hint($"{answers} {warning}") : Finding.Ok(answers);
        }

        return settings.Run is VpnRun.Child && !patient.IsRunning ? Finding.Ok($"{engine}The service starts with the node.")
            : settings.Run is VpnRun.Elsewhere
                ? Finding.Wrong($"Nothing answers at {port}: start the VPN service, or set vpn.run so that the node runs it.")
            : Finding.Wrong(
                $"{engine}Nothing answers at {port}: run 'nexaloak vpn restart {patient.Configuration.Self.Name}'. If that does not help, "
                    + "check the VPN config with 'nexaloak vpn show', and the node's log for the cause."
            );
    }

    private static string? FailingProgram(NodeStatus status) =>
        (status.Degraded ?? [])
            .Where(part => part.Server == status.Node)
            .Select(part =>
                part.Controller switch
                {
                    nameof(EdgeSupervisor) => "HAProxy",
                    nameof(SiteSupervisor) => "The site",
                    _ => null,
                }
            )
            .FirstOrDefault(program => program is not null);

    private static bool IsOverloadOf(string server, VerdictStatus problem) =>
        problem.Messages?.Doing is { Code: "serves_slowly", Args: { } args } && args["server"].Text == server;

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
