using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>Keeps the file with the <see cref="AdminSiteSettings"/> current on a voter, and removes it from a former voter.</summary>
internal sealed class AdminSiteController(
    VpnSettings settings,
    VpnSite server,
    AdminCertificate certificate,
    IRaft raft,
    FleetState state,
    TimeProvider time,
    ILogger<AdminSiteController> logger,
    IFleetSecrets? secrets = null,
    DataPlaneLocator? dataPlane = null
) : Controller(time, logger), IAdminSite
{
    // Empty for no file, and null until the first pass.
    private volatile string? _written;

    /// <inheritdoc/>
    protected override Trigger Trigger =>
        Trigger
            .OnChange(state, fleet => fleet.Secrets, TimeSpan.FromSeconds(5))
            .When(state, fleet => fleet.Names.Admin.Length > 0 || _written is not "");

    /// <inheritdoc/>
    public int RequirePort(FleetData fleet, string name)
    {
        if (server.SiteSocket.Length == 0)
        {
            throw new OperatorException($"The admin URL is part of the node's site, which needs {SubscriptionPort.ChildRequirement}");
        }

        if (DomainCertificates.Covers(Read(RevisionSecrets.Latest(fleet, SecretNames.DomainTls)), name))
        {
            throw new OperatorException(
                $"Exit nodes hold a certificate that is valid for {name}, so they could take a bot's token. "
                    + "Choose an admin name that 'nexaloak dns certificate' does not cover."
            );
        }

        return PortsIn(fleet.LatestDocument.Text) is [var port, ..]
            ? port
            : throw new OperatorException($"The admin URL needs a port that leads to the node's site. {SubscriptionPort.Remedy}");
    }

    /// <inheritdoc/>
    public IReadOnlyList<int> PortsIn(string config)
    {
        IReadOnlyList<WebPort> ports =
            config.Length == 0
                ? []
                : WebPort.In(OperatorDocument.Parse(config, "the VPN config").ToJson(), settings.Port, server.Address.ToString());
        return [.. ports.Where(one => one is { Port: > 0, IsPublic: true, HasSite: true }).Select(one => one.Port)];
    }

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // After a reboot the engine needs the certificate's file, even if the voter finds no leader.
        FleetData fleet = state.View.Fleet;
        certificate.Provide(fleet);
        if (server.IsExit)
        {
            certificate.Delete();
        }

        // A voter that is starting has an old state. Its site keeps passing requests to the others.
        if (!server.IsExit && !raft.Status.IsReady)
        {
            return Task.CompletedTask;
        }

        (string name, string path, string pem) = (fleet.Names.Admin, Read(SecretNames.AdminPath), certificate.In(fleet));
        string[] peers = [.. fleet.BehindAdminName().Nodes.Values.Where(node => node.Name != server.Node).Select(node => node.Address)];
        Write(
            path.Length > 0 && pem.Length > 0
                ? new AdminSiteSettings(name, path, pem, AdminSocket.PathIn(server.StateDirectory), peers).ToJson()
                : ""
        );
        if (name.Length > 0)
        {
            // A later change of the VPN config or the domain's certificate must show in the status.
            RequirePort(fleet, name);
        }

        return Task.CompletedTask;
    }

    private string Read(string secret) => secrets?.Read(secret) ?? "";

    private void Write(string json)
    {
        string file = AdminSiteSettings.FileIn(server.RuntimeDirectory);
        if (json.Length == 0 && File.Exists(file))
        {
            File.Delete(file);
        }
        else if (json.Length > 0 && json != _written)
        {
            PrivateFile.CreateFolder(server.RuntimeDirectory);
            PrivateFile.Replace(file, json);
        }

        if (json != _written)
        {
            dataPlane?.RefreshFiles();
        }

        _written = json;
    }
}
