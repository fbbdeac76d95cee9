using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Reads and sets the fleet's VPN config template.</summary>
internal sealed class VpnTemplateService(VpnSettings settings, VpnConfigurator configurator, FleetRequests requests, FleetUpdates updates)
{
    private const int Tries = 5;

    /// <summary>The current template.</summary>
    public VpnTemplateResponse Get() =>
        requests.Fleet.LatestDocument is { Version: > 0 } template
            ? new VpnTemplateResponse(template.Version, template.Text, template.Author, Timestamp.Of(template.SetUnixMs))
            : throw OperatorException.NotFound(VpnOperations.NoDocument);

    /// <summary>Sets a template, once this node's engine has accepted it.</summary>
    /// <exception cref="OperatorException">It is invalid, or the fleet refused it.</exception>
    public async Task<VpnTemplateUpdateResponse> SetAsync(string text, string author, CancellationToken cancellationToken)
    {
        OperatorDocument document = OperatorException.Validate(() => OperatorDocument.Parse(text, "the document"));
        (string? engine, string? warning) = settings.Run is VpnRun.Elsewhere ? default : await TestAsync(document, cancellationToken);

        // The command is not simulated, so that an exit node, which accepts no commands, can test a template with its engine.
        if (FleetRequests.IsDryRun)
        {
            bool differs = requests.Fleet.LatestDocument.Text != text;
            ulong next = differs ? requests.Fleet.LastDocumentVersion + 1 : requests.Fleet.LatestDocument.Version;
            return new VpnTemplateUpdateResponse(
                next,
                differs,
                engine,
                warning,
                RollingOut: differs && VpnRevisions.NeedRollout(requests.Fleet)
            );
        }

        if (Placeholders.In(text).Any(name => Placeholders.GroupIn(name) is not null))
        {
            // A version that knows this kind of command also knows the placeholders for users.
            await requests.WaitForAgreementAsync(Command.KindOneofCase.ReportDevices, cancellationToken);
        }

        // A voter that lags may still hold this text when the fleet has another.
        bool isCurrent =
            requests.Fleet.LatestDocument.Text == text && (await updates.ReadAsync(cancellationToken)).LatestDocument.Text == text;
        ulong version = isCurrent ? requests.Fleet.LatestDocument.Version : await ProposeAsync(text, author, cancellationToken);
        return new VpnTemplateUpdateResponse(version, !isCurrent, engine, warning, RollingOut: version > requests.Fleet.Vpn.Version);
    }

    private async Task<(string? Engine, string? Warning)> TestAsync(OperatorDocument document, CancellationToken cancellationToken)
    {
        FleetData fleet = requests.Fleet;
        string config = OperatorException.Validate(() => configurator.Merge(document, configurator.Inside(fleet), fleet));
        string engine = await configurator.TestAsync(config, cancellationToken);
        return (engine, InboundPorts.WarnUnlessServed(configurator.Fill(document, fleet), settings.Port).NullIfEmpty());
    }

    // This node may not know the newest version when it is asked. Once the fleet has refused, it does.
    private async Task<ulong> ProposeAsync(string text, string author, CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            ulong known = requests.Fleet.LatestDocument.Version;
            try
            {
                var set = new SetVpnConfiguration
                {
                    Document = text,
                    Author = FleetRules.ToText(author),
                    Replaces = known,
                };
                await requests.SendAsync(new Command { SetVpnConfiguration = set }, cancellationToken);
                return requests.Fleet.LatestDocument.Version;
            }
            catch (OperatorException) when (tries < Tries && requests.Fleet.LatestDocument.Version != known)
            {
                // A newer version was on its way here.
            }
        }
    }
}
