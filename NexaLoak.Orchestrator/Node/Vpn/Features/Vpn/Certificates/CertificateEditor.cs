using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Certificates;

/// <summary>Writes a renewed certificate into the text of a VPN config. Pure functions.</summary>
internal static class CertificateEditor
{
    /// <summary>The config with a chain in place of each older one for its names, and the number of items that have these names.</summary>
    /// <param name="config">A valid config.</param>
    /// <param name="chain">The chain.</param>
    /// <param name="key">Its private key.</param>
    /// <param name="source">The file from which its renewals come, as <c>SERVER:PATH</c>; empty for none.</param>
    public static (string Config, int Matches) Renew(string config, CertificateChain chain, string key, string source)
    {
        int matches = 0;
        string renewed = CertificateText.Replace(config, RenewItem);
        return (renewed, matches);

        JsonObject? RenewItem(JsonObject item)
        {
            string known = CertificateItems.SourceOf(item);
            if (
                !CertificateItems.IsPresented(item)
                || CertificateChain.Parse(CertificateItems.InlineChain(item)) is not { } old
                || !Succeeds(chain, old, isSameFile: source.Length > 0 && source == known)
            )
            {
                return null;
            }

            matches++;
            bool isNewer = chain.NotAfter > old.NotAfter || (chain.NotAfter == old.NotAfter && known.Length == 0 && source.Length > 0);
            return isNewer ? CertificateItems.Write(item, chain.Pem, key, source) : null;
        }
    }

    // Apps may pin a self-signed certificate, and refuse one that they have not pinned. A followed file may lose a name, as in the panel.
    private static bool Succeeds(CertificateChain chain, CertificateChain old, bool isSameFile) =>
        chain.IsSelfSigned == old.IsSelfSigned && (chain.Covers(old.Names) || (isSameFile && chain.Names.Intersect(old.Names).Any()));
}
