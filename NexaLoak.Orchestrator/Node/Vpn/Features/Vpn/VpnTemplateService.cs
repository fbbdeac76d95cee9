using System.Text.Json.Nodes;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Reads and sets the fleet's VPN config template.</summary>
internal sealed class VpnTemplateService(
    VpnSettings settings,
    VpnSite site,
    VpnConfigurator configurator,
    FleetRequests requests,
    FleetUpdates updates,
    NodeDescription self,
    ImpactCheck impact,
    DraftReader drafts,
    RealityKeyService? keys = null,
    ISecretSealer? sealer = null
)
{
    private const int Tries = 5;

    // A new fleet's leader chooses the path within a second.
    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The current template.</summary>
    public VpnTemplateResponse Get() =>
        requests.Fleet.LatestDocument is { Version: > 0 } template
            ? new VpnTemplateResponse(template.Version, template.Text, template.Author, Timestamp.Of(template.SetUnixMs))
            : throw OperatorException.NotFound(VpnOperations.NoDocument);

    /// <summary>The inbounds of the stable template.</summary>
    /// <exception cref="OperatorException">A file that it names cannot be read here.</exception>
    public IReadOnlyList<InboundStatus> ListInbounds() =>
        requests.Fleet is { Vpn.Version: > 0 } fleet
            ? Report(configurator.Fill(OperatorDocument.Parse(fleet.Vpn.Text, "the VPN config"), fleet)).StatusIn(fleet)
            : [];

    /// <summary>Sets the template that was stable before the current one.</summary>
    /// <exception cref="OperatorException">There is none, a later one is pending, or the fleet refused it.</exception>
    public async Task<VpnTemplateUpdateResponse> RollBackAsync(bool? force, string author, CancellationToken cancellationToken)
    {
        FleetData fleet = await updates.ReadAsync(cancellationToken);
        VpnDocument latest = fleet.LatestDocument;
        if (!latest.HasContentOf(fleet.Vpn) || fleet.VpnRollout.Rollback?.Inputs.Contains(VpnRevisions.ConfigInput) is true)
        {
            throw new OperatorException(
                $"The last change of the VPN config has not become stable. To keep version {fleet.Vpn.Version}, "
                    + "run 'nexaloak vpn rollout cancel'. After that, a rollback returns to the config before it."
            );
        }

        VpnDocument previous = fleet.VpnRollout.PreviousDocument
            ?? throw new OperatorException("The fleet has no earlier VPN config. Set one with 'nexaloak vpn set FILE'.");
        VpnFile[] files = [.. previous.Inputs.Files.Select(file => new VpnFile(file.Name, file.Hash))];
        var request = new VpnTemplateRequest(previous.Text) { Force = force, Files = files };
        return await SetAsync(request, author, latest.Version, cancellationToken);
    }

    /// <summary>Sets a template, once this node's engine has accepted it.</summary>
    /// <param name="request">The template.</param>
    /// <param name="author">Who sets it.</param>
    /// <param name="basedOn">The version that it was derived from, which must still be the latest; <c>null</c> for any.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">It is invalid, it locks out all users, or the fleet refused it.</exception>
    public async Task<VpnTemplateUpdateResponse> SetAsync(
        VpnTemplateRequest request,
        string author,
        ulong? basedOn,
        CancellationToken cancellationToken
    )
    {
        ConfigDraft draft = await drafts.ReadAsync(request, requests.Fleet, cancellationToken);
        (string text, OperatorDocument document) = (draft.Stored.Text, draft.Parsed);
        bool usesFleetKey = document.Uses(Placeholders.Reality);

        // The test does not need the fleet's key, so a refused template or a dry run creates none.
        document = usesFleetKey ? document.With([new(Placeholders.Reality, RealityKey.Generate().PrivateKey)]) : document;
        VpnTemplateUpdateResponse result =
            settings.Run is VpnRun.Elsewhere ? DescribeUntested(document) : await TestAsync(document, cancellationToken);
        IEnumerable<string> logs =
            site.StateDirectory == PackageLayout.DataDirectory ? AccessLog.WarnOfSandbox(document.ToJson(), site.StateDirectory) : [];
        result = result with { Warning = JoinWarnings([result.Warning, .. draft.Warnings, .. logs]), Notes = [.. draft.Notes] };

        // A voter that lags may not know the users yet.
        FleetData fleet = FleetRequests.IsDryRun || self.IsExit ? requests.Fleet : await updates.ReadAsync(cancellationToken);
        AccessSetup next = impact.Latest(fleet) with
        {
            Template = text,
            Value = name => draft.Values.GetValueOrDefault(name) ?? configurator.Value(name),
        };
        result = result with { SharedRules = PathReview.SharedRules(OfferedPaths.Of(next), next.Names) };
        if (fleet.LatestDocument.Text != text)
        {
            if (fleet.Containment.IsOn && ContainmentReview.ShownDomain(fleet, text) is { } shown)
            {
                throw new OperatorException(Message.Join(". ", shown.Problem, shown.Remedy));
            }

            result = result with { Impact = impact.Require(impact.Stable(fleet), next, request.Force, impact.Latest(fleet)) };
        }

        // The command is not simulated, so that an exit node, which accepts no commands, can test a template with its engine.
        if (FleetRequests.IsDryRun)
        {
            bool differs = !requests.Fleet.LatestDocument.HasContentOf(draft.Stored);
            ulong number = differs ? requests.Fleet.LastDocumentVersion + 1 : requests.Fleet.LatestDocument.Version;
            return result with { Version = number, Changed = differs, RollingOut = differs && VpnRevisions.NeedRollout(requests.Fleet) };
        }

        if (Placeholders.In(text).Any(name => Placeholders.GroupIn(name) is not null))
        {
            // A version that knows this kind of command also knows the placeholders for users.
            await requests.WaitForAgreementAsync(Command.KindOneofCase.ReportDevices, cancellationToken);
        }

        if (
            Placeholders.In(text).Any(name => name is Placeholders.Site or Placeholders.Domain)
            || SiteOptions.PortIn(document.ToJson()) > 0
        )
        {
            // Earlier versions have no site, and refuse these placeholders.
            await requests.WaitForAgreementAsync(Command.KindOneofCase.RenewUser, cancellationToken);
        }

        JsonObject root = document.ToJson();
        if (FleetOptions.Find(root, "failover") is not null || root.Inbounds.Any(NeedsThisVersion))
        {
            // Earlier versions refuse such a config, and could not even write subscriptions for it.
            await requests.WaitForAgreementAsync(Command.KindOneofCase.ReportStranger, cancellationToken);
        }

        if (
            root.Inbounds.Any(NeedsVersion6)
            || FleetOptions.Find(root, PanelUrls.Key) is not null
            || Placeholders.In(text).Any(name => Placeholders.GroupIn(name) is [FleetUser.Outside, ..])
        )
        {
            await requests.WaitForVersionAsync(6, cancellationToken);
        }

        if (draft.HasInputs || UserRules.HasGroups(root))
        {
            await requests.WaitForAgreementAsync(Command.KindOneofCase.SetVpnRevision, cancellationToken);
        }

        if (usesFleetKey)
        {
            // An exit node has no key service, and is referred to a voter here.
            await requests.WaitForAgreementAsync(Command.KindOneofCase.SetRealityKey, cancellationToken);
            await keys!.EnsureAsync(author, cancellationToken);
        }

        await WaitForProbePageAsync(cancellationToken);

        bool isCurrent = fleet.LatestDocument.HasContentOf(draft.Stored);
        bool keepsLinks = AccessOffer.Of(impact.Latest(fleet)) is { } held && AccessOffer.Of(next)?.HasLinksOf(held) is true;
        ulong version = isCurrent
            ? fleet.LatestDocument.Version
            : await ProposeAsync(
                draft,
                request.Force,
                author,
                basedOn,
                keepsLinks ? fleet.LatestDocument.Version : null,
                cancellationToken
            );
        result = result with { UnreachedServers = UnreachedServers.In(fleet) };
        return result with { Version = version, Changed = !isCurrent, RollingOut = version > requests.Fleet.Vpn.Version };
    }

    private static string? JoinWarnings(string?[] warnings) => string.Join(" Also, ", warnings.OfType<string>()).NullIfEmpty();

    private static bool NeedsVersion6(Inbound inbound) =>
        FleetOptions.Find(inbound.Json, ClientPath.Key) is not null
        || (Shadowsocks2022.CipherOf(inbound).Length > 0 && inbound.Seats.Any());

    private static bool NeedsThisVersion(Inbound inbound) =>
        (FleetOptions.Find(inbound.Json, "reserve") ?? FleetOptions.Find(inbound.Json, "site")) is not null
        || HysteriaInbounds.IsForUsers(inbound.Json);

    private async Task<VpnTemplateUpdateResponse> TestAsync(OperatorDocument document, CancellationToken cancellationToken)
    {
        configurator.RequireSmallFiles(document);
        FleetData fleet = requests.Fleet;
        EngineKind kind = configurator.Engines.NextKind;
        EngineConfiguration config = OperatorException.Validate(() =>
            configurator.Prepare(document, configurator.Inside(fleet), fleet, kind)
        );
        JsonObject root = configurator.Fill(document, fleet);

        // The report refuses what the engine would accept only as long as there are no users, and explains it better.
        IReadOnlyList<VpnInbound> inbounds = Report(root).Describe(configurator.NamesIn(requests.Fleet));
        (string engine, IReadOnlyList<string> warnings) = await configurator.TestWithWarningsAsync(config, cancellationToken);
        string?[] cautions =
        [
            InboundPorts.WarnUnlessServed(root, settings.Port).NullIfEmpty(),
            site.RunsEdgeProxy && inbounds.Any(inbound => inbound.HasUsers) ? InboundLimits.BehindEdgeProxy : null,
        ];
        string? warning = JoinWarnings(cautions);
        return new VpnTemplateUpdateResponse(Version: 0, Changed: false, engine, warning, RollingOut: false, inbounds, warnings);
    }

    // The operator runs the engine, so this node need not have the files that the config names.
    private VpnTemplateUpdateResponse DescribeUntested(OperatorDocument document)
    {
        var result = new VpnTemplateUpdateResponse(Version: 0, Changed: false, TestedBy: null, Warning: null, RollingOut: false, [], []);
        try
        {
            return result with
            {
                Inbounds = Report(configurator.Fill(document, requests.Fleet)).Describe(configurator.NamesIn(requests.Fleet)),
            };
        }
        catch (OperatorException error)
        {
            return result with { Warning = error.Message };
        }
    }

    private InboundReport Report(JsonObject root) =>
        new(
            root,
            configurator.AddressIn(requests.Fleet),
            requests.Fleet.MainName(self.Domain),
            configurator.EngineNamed(requests.Fleet.Engine.Latest),
            settings.Run,
            settings.Port
        );

    // An engine learns the probe page's path only when it starts, so the path must precede the first config in the log.
    private async Task WaitForProbePageAsync(CancellationToken cancellationToken)
    {
        await requests.WaitForAgreementAsync(Command.KindOneofCase.OpenPage, cancellationToken);
        if (!await requests.WaitAsync(fleet => fleet.Bans.Page.Length > 0, PageTimeout, cancellationToken))
        {
            throw new OperatorException(FleetRequests.NoLeader) { Error = ApiError.NoLeader };
        }
    }

    // This node may not know the newest version when it is asked. Once the fleet has refused, it does.
    private async Task<ulong> ProposeAsync(
        ConfigDraft draft,
        bool? force,
        string author,
        ulong? basedOn,
        ulong? versionWithSameLinks,
        CancellationToken cancellationToken
    )
    {
        for (int tries = 1; ; tries++)
        {
            ulong known = basedOn ?? requests.Fleet.LatestDocument.Version;
            try
            {
                var set = new SetVpnConfiguration
                {
                    Document = draft.Stored.Text,
                    Author = FleetRules.ToText(author),
                    Replaces = known,
                    Domain = self.Domain,
                    KeepsLinks = known == versionWithSameLinks,
                };
                bool isForced = force is true && CommandKinds.IsAgreed(requests.Fleet, Command.KindOneofCase.ForceVpnConfiguration);
                await SendAsync(draft, set, isForced, cancellationToken);
                return requests.Fleet.LatestDocument.Version;
            }
            catch (OperatorException) when (basedOn is null && tries < Tries && requests.Fleet.LatestDocument.Version != known)
            {
                // A newer version was on its way here.
            }
        }
    }

    private Task SendAsync(ConfigDraft draft, SetVpnConfiguration set, bool isForced, CancellationToken cancellationToken)
    {
        ConfigInputs inputs = draft.Stored.Inputs;
        return draft.Values.Count > 0
            ? sealer!.SendSealedAsync(inputs.Values, ValueBundle.Write(draft.Values), ToCommand, cancellationToken)
            : requests.SendAsync(ToCommand(keyNumber: 0, ByteString.Empty), cancellationToken);

        Command ToCommand(ulong keyNumber, ByteString values)
        {
            var revision = new SetVpnRevision
            {
                Config = set,
                IsForced = isForced,
                Inputs = inputs,
                Sealed = values,
                KeyNumber = keyNumber,
            };
            return draft.HasInputs ? new Command { SetVpnRevision = revision }
                : isForced ? new Command { ForceVpnConfiguration = set }
                : new Command { SetVpnConfiguration = set };
        }
    }
}
