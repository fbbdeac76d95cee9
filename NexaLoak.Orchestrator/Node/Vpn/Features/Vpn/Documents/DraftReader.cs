using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Geo;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Documents;

/// <summary>Seals the private values of a new VPN config, and finds the geo files and the users that its rules name.</summary>
internal sealed class DraftReader(
    VpnConfigurator configurator,
    GeoFileFinder geoFiles,
    IFleetSecrets? secrets = null,
    IDomainCertificate? certificate = null
)
{
    private const int MaxValueBytes = 60 << 10;

    /// <exception cref="OperatorException">The config is invalid, or something that it needs is missing.</exception>
    public async Task<ConfigDraft> ReadAsync(VpnTemplateRequest request, FleetData fleet, CancellationToken cancellationToken)
    {
        // During an upgrade, a config that earlier versions accept is stored as they would store it.
        bool isUpgrading = CommandKinds.IsEstablished(fleet) && !RevisionInputs.IsEnabled(fleet);
        var text = new SealedText(request.Content, includesOutbounds: !isUpgrading);
        OperatorDocument document = OperatorException.Validate(() => OperatorDocument.ParseNew(text.Text, "the VPN config"));
        Dictionary<string, string> values = text.Resolve(document, id => configurator.FindSealed(id) ?? FindPrevious(id, fleet));
        JsonObject root = document.With(values).ToJson();
        var inputs = new ConfigInputs
        {
            Values = SealedText.SecretNameOf(values),
            Files = { isUpgrading ? [] : await geoFiles.FindAsync(root, request.Files ?? [], fleet, cancellationToken) },
            Users = { UserRules.NamesIn(root) },
        };
        if (ValueBundle.Write(values).Length > MaxValueBytes || inputs.Users.Count > RevisionInputs.MaxUsers)
        {
            throw OperatorException.Invalid(
                $"A VPN config can have {MaxValueBytes >> 10} KiB of private values, and name {RevisionInputs.MaxUsers} users in its "
                    + "rules. Remove unused outbounds, or write ${user:GROUP} instead of names."
            );
        }

        if (RealityKey.In(root).Select(key => fleet.RealityKeys.FindCompromised(key.Fingerprint)).OfType<CompromisedKey>().Any())
        {
            throw OperatorException.Invalid("A compromised server had a REALITY key of this config. Write \"${reality}\" instead.");
        }

        return new ConfigDraft(
            new VpnDocument { Text = text.Text, Inputs = inputs },
            (document with { Inputs = inputs }).With(values),
            values,
            [
                .. WarnOfLocalFiles(root),
                .. WarnOfOtherNames(root, certificate?.Pem ?? ""),
                .. UnknownTags.Warnings(root),
                .. UserRules.Warnings(root, fleet.Users),
            ]
        );
    }

    /// <summary>A warning for each inbound whose links would name a host that the fleet's certificates do not cover.</summary>
    public static IEnumerable<string> WarnOfOtherNames(JsonObject root, string certificates) =>
        from inbound in root.Inbounds
        where certificates.Length > 0 && inbound.IsTls
        let tls = inbound.SecuritySettings
        where tls["certificates"] is JsonArray and [JsonObject only] && only.Text("keyFile") == "${tls}"
        from name in ClientPath
            .Of(inbound)
            .Select(path => (path.Address ?? path.Security) is null ? path.ServerName : null)
            .Prepend(tls.Text("serverName"))
        where Uri.CheckHostName(name) is UriHostNameType.Dns && !DomainCertificates.Covers(certificates, name)
        select $"apps will refuse the inbound {inbound.Tag}, because the fleet has no certificate for its serverName. "
            + $"Run 'nexaloak dns add {name}', or remove that setting.";

    private static string[] WarnOfLocalFiles(JsonObject root) =>
        LocalResources.RequiredFiles(root).ToArray() is [_, ..] files
            ?
            [
                $"new servers will lack {Words.List(files)}, and serve nobody until you copy each file there. "
                    + "Write the content into the config instead: the fleet seals private keys, and delivers them.",
            ]
            : [];

    private string? FindPrevious(string id, FleetData fleet) =>
        secrets?.Read(fleet.VpnRollout.PreviousDocument?.Inputs.Values ?? "") is { } bundle
            ? ValueBundle.Read(bundle).FirstOrDefault(value => value.Key == id).Value
            : null;
}
