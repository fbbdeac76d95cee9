using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Shows an operator what this server's service runs by.</summary>
/// <param name="state">Tells whether there is a document.</param>
/// <param name="reporter">Knows why the newest document is not in use.</param>
/// <param name="host">Knows the service's file; <c>null</c> when the node does not run the service.</param>
internal sealed class ServedConfiguration(FleetState state, VpnReporter reporter, IServiceHost? host = null)
{
    private const int MaxShownBytes = 4 << 20;

    /// <summary>Why the service does not run by the newest document; empty when it does.</summary>
    public string Refusal =>
        reporter.Report.DocumentError is { Length: > 0 } error ? error
        : state.View.Fleet.VpnRollout.Rollback is { } rollback && rollback.Inputs.Contains(VpnRevisions.ConfigInput) ? rollback.Cause
        : "";

    /// <summary>The service's configuration without its secrets.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be read.</exception>
    public async Task<string> ReadAsync(CancellationToken cancellationToken)
    {
        if (host is null)
        {
            throw new OperatorException(
                "This node does not manage its server's VPN service (vpn.run), so it does not have its configuration. "
                    + "Use --template to show the fleet's VPN config template.");
        }

        try
        {
            if (new FileInfo(host.File).Length > MaxShownBytes)
            {
                JsonObject root = UserLists.Read(ConfigFile.Read(host.File));
                root["nexaloakNote"] = $"The fleet's users are too many to show. They are in {host.File}.";
                return PrivateValues.Strip(root.ToJsonString());
            }

            return PrivateValues.Strip(await File.ReadAllTextAsync(host.File, cancellationToken));
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new OperatorException(
                state.View.Fleet.Vpn.Version == 0 ? VpnOperations.NoDocument : $"The VPN service has no configuration yet. {Refusal}".TrimEnd(), error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new OperatorException(
                $"The VPN service's configuration {host.File} can't be shown: {error.Message} Open the file directly.", error);
        }
    }
}
