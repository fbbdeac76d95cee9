using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Replaces a panel's certificate files with the fleet's certificate, and with a copy where apps need it.</summary>
internal static class PanelCertificates
{
    private const string Fleets = "${tls}";

    public static async Task ReplaceAsync(
        PanelSetup setup,
        PanelWorkspace panel,
        string domain,
        Obstacles obstacles,
        CancellationToken cancellationToken
    )
    {
        foreach (JsonObject inbound in setup.Inbounds.Where(inbound => SecurityReader.SecurityOf(inbound) == "tls"))
        {
            JsonObject tls = SecurityReader.SettingsOf(inbound);
            var own = new JsonObject { ["certificateFile"] = Fleets, ["keyFile"] = Fleets };
            List<JsonNode> items = [own];
            foreach (JsonObject item in tls.Items("certificates").OfType<JsonObject>().Where(item => item.Text("keyFile") != Fleets))
            {
                (string chain, string key) = (await ReadAsync(item, "certificate"), await ReadAsync(item, "key"));
                try
                {
                    using var certificate = X509Certificate2.CreateFromPem(chain, key);
                    string[] names = DomainCertificates.NamesOf(certificate);
                    bool isIssued = names.Length > 0 && certificate.Subject != certificate.Issuer;
                    bool isOwn = isIssued && DomainCertificates.Matches(names, domain);
                    if (isIssued && !isOwn && setup.Subscription is { Host: "" } old && old.Certificate == item.Text("certificateFile"))
                    {
                        setup.Subscription = old with { Host = names[0].Replace('*', 'a') };
                    }

                    if (!isOwn || names.Any(name => !DomainCertificates.Matches([domain, $"*.{domain}"], name)))
                    {
                        // One file may hold both the chain and the key.
                        X509Certificate2Collection withoutKey = [];
                        withoutKey.ImportFromPem(chain);
                        chain = withoutKey.ExportCertificatePems();

                        // Xray chooses the first that matches, so the fleet's takes over once it has the name. Apps may pin any other.
                        var copy = new JsonObject { ["certificate"] = new JsonArray(chain), ["key"] = new JsonArray(key) };
                        items.Insert(isIssued ? items.Count : items.IndexOf(own), copy);
                        (isOwn || certificate.NotAfter > DateTime.Now.AddYears(1) ? setup.Notes : setup.Losses).Add(
                            $"The certificate for {Words.List([.. names.DefaultIfEmpty("an address")])} is copied, but expires on "
                                + $"{certificate.NotAfter:yyyy-MM-dd}. The fleet renews only those of its own names"
                                + (isIssued ? ": use that name as --domain, or add it later with 'nexaloak dns add'." : ".")
                        );
                    }
                }
                catch (Exception error) when (error is CryptographicException or ArgumentException)
                {
                    string source = item.Text("certificateFile") ?? $"of the inbound {inbound["tag"]}";
                    obstacles.Add($"The certificate {source} or its key is missing or invalid. Correct that in the panel.");
                }
            }

            tls["certificates"] = new JsonArray([.. items]);
        }

        async Task<string> ReadAsync(JsonObject item, string part) =>
            item.Text($"{part}File") is [_, ..] file
                ? await panel.ReadAsync(file, cancellationToken)
                : string.Join('\n', item.List(part) ?? []);
    }
}
