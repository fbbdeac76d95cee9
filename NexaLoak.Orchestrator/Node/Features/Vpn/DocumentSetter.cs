using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Makes an operator's document the fleet's, once this node's engine has accepted it.</summary>
internal sealed class DocumentSetter(
    VpnSettings settings, VpnConfigurator configurator, FleetState state, FleetRequests requests, FleetUpdates updates)
{
    private const int Tries = 5;

    /// <summary>Tests a document, and sets it unless it is a dry run.</summary>
    /// <returns>What became of it, for the operator.</returns>
    /// <exception cref="OperatorException">It can't be used, or the fleet did not take it.</exception>
    public async Task<string> SetAsync(string text, string author, bool isDryRun, CancellationToken cancellationToken)
    {
        OperatorDocument document = OperatorDocument.Parse(text, "the document");
        string test = settings.Run is VpnRun.Elsewhere
            ? "No engine has tested it, since this node does not run its VPN service (vpn.run). "
                + "To start the service with it, set vpn.run to \"child\" in each server's nexaloak.json and restart the nodes."
            : $"{await configurator.TestAsync(configurator.Merge(document, configurator.Inside(state.View.Fleet), state.View.Fleet), cancellationToken)} accepts it on this server.";
        if (settings.Run is not VpnRun.Elsewhere)
        {
            test += InboundPorts.WarnUnlessServed(configurator.Fill(document, state.View.Fleet), settings.Port);
        }

        if (isDryRun)
        {
            return $"The document can be used; nothing was changed. {test}";
        }

        if (Placeholders.In(text).Any(name => Placeholders.GroupIn(name) is not null))
        {
            // Whoever knows this kind of command knows what stands for users.
            await requests.WaitForAgreementAsync(Command.KindOneofCase.ReportDevices, cancellationToken);
        }

        // A voter that lags may still hold this text when the fleet has another.
        return state.View.Fleet.Vpn.Text == text && (await updates.ReadAsync(cancellationToken)).Vpn.Text == text
            ? $"The fleet has this document already, as version {state.View.Fleet.Vpn.Version}."
            : $"Version {await ProposeAsync(text, author, cancellationToken)} of the document is the fleet's from now on. {test}";
    }

    // This node may not know the newest version when it is asked. Once the fleet has refused, it does.
    private async Task<ulong> ProposeAsync(string text, string author, CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            ulong known = state.View.Fleet.Vpn.Version;
            try
            {
                var set = new SetVpnConfiguration { Document = text, Author = FleetRules.ToText(author), Replaces = known };
                await requests.SendAsync(new Command { SetVpnConfiguration = set }, cancellationToken);
                return state.View.Fleet.Vpn.Version;
            }
            catch (OperatorException) when (tries < Tries && state.View.Fleet.Vpn.Version != known)
            {
                // A newer version was on its way here.
            }
        }
    }
}
