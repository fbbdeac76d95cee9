using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Replaces a panel's certificate files with the fleet's certificate, and with a copy where apps need it.</summary>
internal sealed class PanelCertificates(PanelSetup setup, PanelWorkspace panel, string domain, Obstacles obstacles)
{
    private const string Fleets = "${tls}";

    /// <summary>The files on the server whose renewals the fleet must follow.</summary>
    public HashSet<(string Chain, string Key)> Followed { get; } = [];

    public async Task ReplaceAsync(CancellationToken cancellationToken)
    {
        foreach (Inbound inbound in setup.Inbounds.Where(inbound => inbound.IsTls))
        {
            JsonObject tls = inbound.SecuritySettings;
            var own = new JsonObject { ["certificateFile"] = Fleets, ["keyFile"] = Fleets };
            List<JsonNode> items = [own];
            foreach (JsonObject item in tls.Items("certificates").OfType<JsonObject>().Where(item => item.Text("keyFile") != Fleets))
            {
                string key = await ReadAsync(item, "key", cancellationToken);
                if (CertificateChain.Parse(await ReadAsync(item, "certificate", cancellationToken), key) is not { } chain)
                {
                    string source = item.Text("certificateFile") ?? $"of the inbound {inbound.Tag}";
                    obstacles.Add($"The certificate {source} or its key is missing or invalid. Correct that in the panel.");
                    continue;
                }

                bool isIssued = chain is { Names: [_, ..], IsSelfSigned: false };
                if (
                    isIssued
                    && !chain.Covers([domain])
                    && setup.Subscription is { Host: "" } old
                    && old.Certificate == item.Text("certificateFile")
                )
                {
                    setup.Subscription = old with { Host = chain.Names[0].Replace('*', 'a') };
                }

                if (!isIssued || chain.Names.Any(name => !DomainCertificates.Matches([domain, $"*.{domain}"], name)))
                {
                    // Xray chooses the first that matches, so the fleet's takes over once it has the name. Apps may pin any other, and
                    // those that connect to an address send no name.
                    string source = await FollowAsync(item, chain, isIssued, cancellationToken);
                    items.Insert(
                        isIssued && !chain.HasAddress ? items.Count : items.IndexOf(own),
                        CertificateItems.Write([], chain.Pem, key, source)
                    );
                }
            }

            tls["certificates"] = new JsonArray([.. items]);
        }
    }

    // Returns the source of the copy's renewals, and tells the operator about it.
    private async Task<string> FollowAsync(JsonObject item, CertificateChain chain, bool isIssued, CancellationToken cancellationToken)
    {
        string copied = $"The certificate for {Words.List([.. chain.Names.DefaultIfEmpty("no name")])} is copied";
        string expiry = Words.Moment(chain.NotAfter.ToUnixTimeMilliseconds());
        if (!isIssued || item.Text("certificateFile") is not [_, ..] file || item.Text("keyFile") is not [_, ..] keyFile)
        {
            setup.Notes.Add($"{copied}. It expires {expiry}, and the status reports that in time.");
            return "";
        }

        if (await panel.LocateAsync(file, cancellationToken) is { } found && await panel.LocateAsync(keyFile, cancellationToken) is { } key)
        {
            Followed.Add((found, key));
            setup.Notes.Add($"{copied}, and the fleet follows the renewals of {found}. Keep acme.sh or certbot running on this server.");
            return $"{FleetDirectory.Founder}:{found}";
        }

        (chain.NotAfter > DateTimeOffset.UtcNow.AddYears(1) ? setup.Notes : setup.Losses).Add(
            $"{copied}, but its file exists only in the panel's container, so the links and URLs that need it fail after {expiry}. "
                + "Before then, renew it on the server and run 'nexaloak dns certificate follow'"
                + (chain.HasAddress ? "." : ", or add its name with 'nexaloak dns add'.")
        );
        return "";
    }

    private async Task<string> ReadAsync(JsonObject item, string part, CancellationToken cancellationToken) =>
        item.Text($"{part}File") is [_, ..] file
            ? await panel.ReadAsync(file, cancellationToken)
            : string.Join('\n', item.List(part) ?? []);
}
