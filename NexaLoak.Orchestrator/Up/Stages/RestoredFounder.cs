using System.IO.Compression;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Up.Preflight;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Turns a backup into the files of the fleet's first new server.</summary>
internal static class RestoredFounder
{
    /// <summary>The files, as the step <c>found</c> reads them.</summary>
    public static async Task<string> FilesAsync(UpPlan plan, OpenedBackup backup, PlannedServer founder)
    {
        // A fixed name, so that the next run removes what a killed one has left.
        var scratch = new DirectoryInfo(Path.Combine(plan.Directory.Location, "restore.tmp"));
        if (scratch.Exists)
        {
            scratch.Delete(recursive: true);
        }

        try
        {
            using ClusterCertificateAuthority authority = plan.Directory.LoadAuthority();
            await new RestoredNode(backup, authority, founder.Name, founder.Address)
            {
                Token = plan.Request.Token!.Value,

                // The fleet changes no record of a later term, as an earlier restore of the same backup has written.
                LaterTerm = plan.Domain!.LastTermOf(backup.Content.Cluster),
                Joining = [.. plan.Servers.Select(server => server.Address)],
                Configure = configuration => Configure(configuration, plan.Domain, founder),
            }.WriteAsync(scratch.FullName);
            return FleetDirectory.Pack(
                scratch
                    .EnumerateFiles("*", SearchOption.AllDirectories)
                    .Where(file => file.Length > 0)
                    .ToDictionary(file => $"{Path.GetRelativePath(scratch.FullName, file.FullName)}.gz", Compress)
            );
        }
        finally
        {
            if (Directory.Exists(scratch.FullName))
            {
                scratch.Delete(recursive: true);
            }
        }
    }

    // The Raft log is 16 MiB, nearly all zeros.
    private static byte[] Compress(FileInfo file)
    {
        using var packed = new MemoryStream();
        using (var zip = new GZipStream(packed, CompressionLevel.Optimal))
        {
            zip.Write(File.ReadAllBytes(file.FullName));
        }

        return packed.ToArray();
    }

    // The configured name is the fleet's first, whose zone may be gone by now.
    private static void Configure(JsonObject configuration, DomainCheck domain, PlannedServer founder)
    {
        JsonObject dns = configuration["dns"]!.AsObject();
        (dns["domain"], dns["zone"]) = (domain.Domain, domain.Zone.Name);
        if (dns.ContainsKey("zoneId"))
        {
            dns["zoneId"] = domain.Zone.Id;
        }

        FleetDirectory.SetAddresses(configuration, founder.HasAddress, founder.Ipv6);
    }
}
