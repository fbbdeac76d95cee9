using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Certificates;

/// <summary>Lists the certificates that the stable VPN config holds or names, other than <c>${tls}</c>.</summary>
internal sealed class ConfigCertificates(VpnSite site, VpnSettings settings, IDomainCertificate domain) : ICertificateSource
{
    /// <inheritdoc/>
    public IEnumerable<ServedCertificate> List(FleetData fleet)
    {
        if (!fleet.Vpn.Text.Contains("certificates", StringComparison.OrdinalIgnoreCase))
        {
            return [];
        }

        JsonObject root;
        try
        {
            root = OperatorDocument.Parse(fleet.Vpn.Text, "the VPN config").ToJson();
        }
        catch (OperatorException)
        {
            // This server then runs no such config, which has a finding of its own.
            return [];
        }

        return root
            .Inbounds.Where(inbound => inbound.IsTls)
            .SelectMany(In)
            .GroupBy(one => (one.Origin, one.Source, one.ExpiresUnixMs, string.Join(' ', one.Names)))
            .Select(same =>
                same.First() with
                {
                    Inbounds = [.. same.SelectMany(one => one.Inbounds).Distinct()],
                    SubscriptionPorts = [.. same.SelectMany(one => one.SubscriptionPorts).Distinct()],
                }
            );
    }

    // Xray presents the first that has the client's server name, so a later one for the same names is never seen.
    private IEnumerable<ServedCertificate> In(Inbound inbound)
    {
        string port = Fill(inbound.PortText);
        bool hasSite = SiteInbounds.FallsBack(inbound);
        bool hasLinks = !hasSite || inbound.Settings["clients"] is JsonArray { Count: > 0 };
        IReadOnlyList<JsonObject> items = CertificateItems.Of(inbound);
        List<string> earlier = [];
        foreach (JsonObject item in items.Take(items.Count - items.Reverse().TakeWhile(IsFleets).Count()))
        {
            if (IsFleets(item))
            {
                earlier.AddRange(CertificateBundle.Split(domain.Pem).SelectMany(DomainCertificates.NamesOf));
            }
            else if (Read(item) is { } one && (earlier is [] || !one.Names.All(name => DomainCertificates.Matches(earlier, name))))
            {
                earlier.AddRange(one.Names);
                yield return one with
                {
                    Inbounds = hasLinks ? [FleetRules.ToText(inbound.Tag.NullIfEmpty() ?? port)] : [],
                    SubscriptionPorts = hasSite ? [FleetRules.ToText(port)] : [],
                };
            }
        }
    }

    private static bool IsFleets(JsonObject item) => Placeholders.Whole(item.Text("certificateFile") ?? "") == Placeholders.Tls;

    // A file that this node cannot read keeps its engine from starting, which has a finding of its own.
    private ServedCertificate? Read(JsonObject item)
    {
        string inline = CertificateItems.InlineChain(item);
        string? file =
            Placeholders.IsContentOfFile(inline) ? Path.Combine(site.Folder, Placeholders.Whole(inline)[Placeholders.FilePrefix.Length..])
            : inline.Length == 0 ? Fill(item.Text("certificateFile") ?? "")
            : null;
        return file is null
            ? CertificateChain.Parse(inline)?.ToServed(CertificateOrigin.Config, CertificateItems.SourceOf(item))
            : CertificateChain.Parse(CertificateChain.ReadFile(file))?.ToServed(CertificateOrigin.File, $"{site.Node}:{file}");
    }

    private string Fill(string text) =>
        text.Replace("${port}", $"{settings.Port}", StringComparison.Ordinal)
            .Replace("${folder}", site.Folder, StringComparison.Ordinal)
            .Replace("${node}", site.Node, StringComparison.Ordinal)
            .Replace("${domain}", site.Domain, StringComparison.Ordinal);
}
