using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Gives an inbound that uses <c>${tls}</c> all of the fleet's certificates. The engine chooses by the client's SNI.</summary>
internal static class CertificateList
{
    private const string Certificate = "certificateFile";
    private const string Key = "keyFile";

    /// <summary>Changes a config whose placeholders are filled in.</summary>
    /// <exception cref="OperatorException">A file can't be written.</exception>
    public static void Expand(JsonObject root, CertificateFile certificate, string mainName)
    {
        JsonObject[] items =
        [
            .. from inbound in root.Inbounds
            from security in inbound.Stream.Select(field => field.Value).OfType<JsonObject>()
            from item in security.Objects("certificates")
            where item.Text(Certificate) is { } file && file == item.Text(Key) && certificate.IsUsedBy(file)
            select item,
        ];
        if (items.Length == 0)
        {
            return;
        }

        (string File, string Pem)[] ranked = certificate.ProvideAll(mainName);
        string[] files = [.. ranked.Select(one => one.File)];

        // Of two certificates that list one name, Xray chooses the first and V2Ray the last.
        if (ranked.SelectMany(one => DomainCertificates.NamesOf(one.Pem).Distinct()).CountBy(name => name).Any(name => name.Value > 1))
        {
            files = [.. files, .. files.SkipLast(1).Reverse()];
        }

        foreach (JsonObject item in items)
        {
            JsonArray list = item.Parent!.AsArray();
            int position = list.IndexOf(item);
            list.RemoveAt(position);
            foreach (string file in files)
            {
                JsonNode copy = item.DeepClone();
                (copy[Certificate], copy[Key]) = (file, file);
                list.Insert(position++, copy);
            }
        }
    }
}
