using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;

namespace NexaLoak.Orchestrator.Features.Vpn.Presets;

/// <summary>Makes a preset's template from the fleet's current one, and sets it.</summary>
internal sealed class PresetService(
    VpnSettings settings,
    EngineShelf engines,
    VpnTemplateService templates,
    FleetUpdates updates,
    FleetRequests requests,
    NodeDescription self
)
{
    private const string Reality = "reality";
    private const int Tries = 5;

    /// <summary>The preset's template.</summary>
    /// <exception cref="OperatorException">An option is invalid.</exception>
    public string Render(PresetRequest request, FleetData fleet)
    {
        JsonObject current = Parse(fleet.LatestDocument.Text);
        if (request.Name != Reality)
        {
            return request is { Target: null, OlderClients: null }
                ? PresetTemplates.Tls(current, settings.Port)
                : throw OperatorException.Invalid("The preset tls has no target and no client limit. Leave out these options.");
        }

        // After a config without REALITY, the values of the one before it make users' earlier links work again.
        JsonObject[] recent = [current, Parse(fleet.Vpn.Text), Parse(fleet.VpnRollout.PreviousDocument?.Text ?? "")];
        RealityOptions options = RealityOptions
            .From(Array.Find(recent, HasReality) ?? current)
            .WithTarget(request.Target, fleet.Names.Served.Append(fleet.MainName(self.Domain)))
            .WithOlderClients(request.OlderClients);
        bool hasReserves = !CommandKinds.IsEstablished(fleet) || CommandKinds.IsAgreed(fleet, Protos.Command.KindOneofCase.ReportOverload);
        return PresetTemplates.Reality(current, options with { HasReserves = hasReserves }, settings.Port);
    }

    /// <summary>Sets the preset's template.</summary>
    /// <exception cref="OperatorException">An option is invalid, a prerequisite is missing, or the fleet refuses the template.</exception>
    public async Task<PresetUpdateResponse> ApplyAsync(PresetRequest request, string author, CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            // A voter that lags would draw new short IDs, and invalidate all links.
            FleetData fleet = await updates.ReadAsync(cancellationToken);
            try
            {
                return await ApplyAsync(request, fleet, author, cancellationToken);
            }
            catch (OperatorException) when (tries < Tries && requests.Fleet.LatestDocument.Version != fleet.LatestDocument.Version)
            {
                // Another change came first, and its options must be kept.
            }
        }
    }

    private async Task<PresetUpdateResponse> ApplyAsync(
        PresetRequest request,
        FleetData fleet,
        string author,
        CancellationToken cancellationToken
    )
    {
        string text = Render(request, fleet);
        if (MissingPrerequisites(request.Name, fleet).ToArray() is { Length: > 0 } missing)
        {
            throw new OperatorException(
                Message.Of("preset_refused", $"The preset {request.Name:name} was not applied. {Message.Join(" ", missing):reasons}")
            );
        }

        string[] notes = [.. PresetNotes.Of(Parse(fleet.LatestDocument.Text), Parse(text))];
        var template = new VpnTemplateRequest(text) { Force = request.Force };
        return new PresetUpdateResponse(await templates.SetAsync(template, author, fleet.LatestDocument.Version, cancellationToken), notes);
    }

    /// <summary>Adds the reserves of the REALITY preset to a config, in place.</summary>
    /// <exception cref="OperatorException">A prerequisite is missing, or they do not fit into the config.</exception>
    public JsonObject AddReserves(JsonObject root, int? port, FleetData fleet)
    {
        if (MissingPrerequisites(Reality, fleet).ToArray() is { Length: > 0 } missing)
        {
            throw new OperatorException(Message.Join(" ", missing));
        }

        AddedReserves.AddTo(root, RealityOptions.From([]), port ?? PresetReserves.PortBeside(settings.Port), settings.Port);
        return root;
    }

    private static bool HasReality(JsonObject template) => template.Inbounds.Any(inbound => inbound.Reality is not null);

    private static JsonObject Parse(string template) =>
        template.Length == 0 ? [] : OperatorDocument.Parse(template, "the VPN config").ToJson();

    private IEnumerable<Message> MissingPrerequisites(string preset, FleetData fleet)
    {
        if (preset == Reality && engines.NextKind is not EngineKind.Xray)
        {
            yield return Message.Of(
                "preset_needs_xray",
                $"REALITY needs Xray, and this server runs V2Ray: run 'nexaloak vpn engine install', or use the dashboard's VPN page."
            );
        }

        if (!fleet.Secrets.Secrets.ContainsKey(SecretNames.DomainTls))
        {
            yield return Message.Of(
                "preset_needs_certificate",
                $"Subscriptions need a certificate for the domain: get one in the dashboard's settings, "
                    + $"run 'nexaloak dns certificate enable --agree', or set your own with 'nexaloak secrets set domain-tls --file FILE'."
            );
        }
    }
}
