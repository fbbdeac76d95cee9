using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Up.Panels;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Installs the engine and applies a preset. A fleet that has a VPN config keeps it, and its engine.</summary>
internal sealed class VpnStage(UpPlan plan, FleetConnections connections, ServerConnection voter, UpProgress progress)
{
    public async Task RunAsync(NodeStatus status, CancellationToken cancellationToken)
    {
        if (plan.Panel is { } panel)
        {
            await ReplacePanelAsync(panel, cancellationToken);
            return;
        }

        bool hasConfig = status.Vpn?.Document is not null;
        progress.Begin("vpn", hasConfig ? "keeping the fleet's engine and VPN config" : "installing the engine and the VPN config");
        CurrentEngine engine = await CurrentEngine.ReadAsync(voter, cancellationToken);
        IEnumerable<ServerConnection> newServers = plan.NewServers.Select(server => connections[server.Facts.Host]);
        if (hasConfig && plan.Request.Backup is not null)
        {
            await ReinstallAsync(cancellationToken);
            return;
        }

        if (hasConfig)
        {
            if ((plan.Request.Engine ?? plan.Request.Preset) is not null)
            {
                progress.Detail("--engine-file and --preset are for a new fleet: use 'nexaloak vpn engine' or 'nexaloak vpn preset'");
            }

            await SupplyAsync(engine, [.. newServers], cancellationToken);
            return;
        }

        if (plan.Request.Engine is not null || !engine.IsDistributed)
        {
            await InstallEngineAsync(cancellationToken);
            engine = await CurrentEngine.ReadAsync(voter, cancellationToken);
        }

        ServerConnection[] all = [.. plan.Servers.Select(server => connections[server.Facts.Host]).Union([voter])];
        await SupplyAsync(engine, all, cancellationToken);
        string preset = plan.Request.Preset ?? (engine.IsXray ? "reality" : "tls");
        await voter.ChangeAsync($"apply the preset {preset}", ["vpn", "preset", preset], cancellationToken);
        progress.Detail($"{(engine.IsDistributed ? engine.Name : "V2Ray")} runs the preset {preset}");
        if (preset == "reality")
        {
            int port = PresetReserves.PortBeside(plan.Servers[0].VpnPort);
            progress.Detail($"its reserves use TCP and UDP port {port}: open it if the hosting company has a firewall");
        }

        if (TestedXray.WarningFor(engine.Name) is { } warning)
        {
            progress.Detail(warning);
        }
    }

    private async Task ReplacePanelAsync(PanelPlan panel, CancellationToken cancellationToken)
    {
        progress.Begin("vpn", $"replacing {panel.Service.Kind}");
        if (
            panel.Content is not null
            && (plan.Request.Engine is not null || !(await CurrentEngine.ReadAsync(voter, cancellationToken)).IsDistributed)
        )
        {
            await InstallEngineAsync(cancellationToken);
        }

        using OperatorClient node = panel.Service.Server.OpenClient();
        await new PanelStage(panel, plan.Directory, node, progress).RunAsync(cancellationToken);
    }

    // A backup names the engine and the geo files, but lacks their content.
    private async Task ReinstallAsync(CancellationToken cancellationToken)
    {
        CurrentEngine engine = await CurrentEngine.ReadAsync(voter, cancellationToken);
        if (plan.Request.Engine is { } file)
        {
            await UploadAsync(file, cancellationToken);
        }
        else if (engine.IsDistributed || engine.IsXray)
        {
            string[] command = ["vpn", "engine", "install", engine.Version, "--engine", engine.IsXray ? "xray" : "v2ray"];
            try
            {
                await voter.ChangeAsync($"download {engine.Name}", command, cancellationToken);
            }
            catch (OperatorException error) when (error.Error != ApiError.Unavailable)
            {
                throw new OperatorException($"{error.Message} You can name the engine's zip with --engine-file.", error);
            }
        }

        engine = await CurrentEngine.ReadAsync(voter, cancellationToken);
        await SupplyAsync(engine, [.. plan.Servers.Select(server => connections[server.Facts.Host])], cancellationToken);
        progress.Detail($"installed {engine.Name}");
        using OperatorClient node = voter.OpenClient();
        VpnDocument saved = plan.Request.Backup!.Fleet.Vpn;
        if (
            saved.Inputs.Files.Count > 0
            && (await node.CallAsync(VpnOperations.GetTemplate, new(), cancellationToken)).Content == saved.Text
        )
        {
            await ImmediateConfig.SetAsync(node, saved.Text, plan.Request.BackupDirectory, cancellationToken);
            progress.Detail("the fleet has the geo files of its VPN config");
        }
    }

    private async Task UploadAsync(string file, CancellationToken cancellationToken)
    {
        await voter.UploadAsync(file, "engine", cancellationToken);
        await voter.StepAsync($"install {file}", ["install_engine"], "", cancellationToken);
    }

    private async Task InstallEngineAsync(CancellationToken cancellationToken)
    {
        if (plan.Request.Engine is { } file)
        {
            await UploadAsync(file, cancellationToken);
            return;
        }

        try
        {
            await voter.ChangeAsync("download Xray", ["vpn", "engine", "install", $"{TestedXray.Version}"], cancellationToken);
        }
        catch (OperatorException error) when (error.Error != ApiError.Unavailable)
        {
            if (!plan.Request.AllowsV2Ray)
            {
                throw new OperatorException(
                    $"{error.Message} Name Xray's zip with --engine-file"
                        + (plan.Panel is null ? ", or add --allow-v2ray to use V2Ray, which has no REALITY." : "."),
                    error
                );
            }

            progress.Detail(error.Message);
            progress.Detail("Falling back to the distribution's V2Ray and the preset tls.");
            progress.Detail("To switch later, run 'nexaloak vpn engine install FILE' and 'nexaloak vpn preset reality'.");
        }
    }

    private static async Task SupplyAsync(CurrentEngine engine, ServerConnection[] servers, CancellationToken cancellationToken)
    {
        if (engine.IsDistributed || servers.Length == 0)
        {
            return;
        }

        if (engine.IsXray)
        {
            throw new OperatorException(
                $"The fleet runs {engine.Name}, but has no file of it for new servers. Run 'nexaloak vpn engine install' first."
            );
        }

        try
        {
            await Task.WhenAll(servers.Select(server => server.StepAsync("install V2Ray", ["install_v2ray"], "", cancellationToken)));
        }
        catch (OperatorException error) when (error.Error != ApiError.Unavailable)
        {
            throw new OperatorException(
                $"{error.Message} If apt has no v2ray, use Xray's zip: with --engine-file, or 'nexaloak vpn engine install FILE'.",
                error
            );
        }
    }
}
