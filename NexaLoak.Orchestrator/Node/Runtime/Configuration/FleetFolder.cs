using System.Text.Json.Nodes;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Writes a fleet's files: the cluster's authority, and one folder for each node with all that the node needs.</summary>
internal static class FleetFolder
{
    /// <summary>Name of a node's configuration file in its folder.</summary>
    public const string ConfigurationFile = "nexaloak.json";

    /// <summary>Name of the file for the DNS provider's token in a node's folder.</summary>
    public const string TokenFile = "cloudflare.token";

    /// <summary>The validity of new certificates. The fleet ignores the dates, but a CA issues nothing once it has expired.</summary>
    public static readonly TimeSpan CertificateValidity = TimeSpan.FromDays(36_500);

    /// <summary>Writes the files into a folder that must not hold anything yet. Either all of it is there in the end, or nothing.</summary>
    /// <exception cref="OperatorException">There is something already, or it can't be written.</exception>
    public static void Write(string folder, FleetPlan plan)
    {
        folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
        if (File.Exists(folder) || (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any()))
        {
            throw new OperatorException($"{folder} already exists, and will not be overwritten. Choose a new directory with --out.");
        }

        string draft = $"{folder}.{Path.GetRandomFileName()}";
        try
        {
            WriteDraft(draft, plan);
            if (Directory.Exists(folder))
            {
                Directory.Delete(folder);
            }

            Directory.Move(draft, folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{folder} can't be written: {error.Message} Choose another directory with --out, or correct the permissions.", error);
        }
        finally
        {
            if (Directory.Exists(draft))
            {
                Directory.Delete(draft, recursive: true);
            }
        }
    }

    private static void WriteDraft(string folder, FleetPlan plan)
    {
        Directory.CreateDirectory(folder);
        using var authority = ClusterCertificateAuthority.Create(plan.Cluster, CertificateValidity);
        string certificate = Path.Combine(folder, "ca.crt");
        authority.Save(certificate, Path.Combine(folder, "ca.key"));
        for (int i = 0; i < plan.Nodes.Count; i++)
        {
            PlannedNode node = plan.Nodes[i];
            string own = Path.Combine(folder, node.Name);
            Directory.CreateDirectory(own);
            File.Copy(certificate, Path.Combine(own, "ca.crt"));
            using NodeCertificate issued = authority.IssueNode(IdOf(i), [node.Address.ToString()], CertificateValidity);
            issued.Save(Path.Combine(own, "node.crt"), Path.Combine(own, "node.key"));
            File.WriteAllText(Path.Combine(own, "node.revocation"), authority.Revoke(issued.Certificate));
            PrivateFile.Replace(Path.Combine(own, TokenFile), plan.Token is null ? "" : plan.Token + "\n");
            File.WriteAllText(Path.Combine(own, ConfigurationFile), Configuration(plan, node).ToJsonString(ReadableJson.Options) + "\n");
        }
    }

    private static JsonObject Configuration(FleetPlan plan, PlannedNode node)
    {
        JsonObject configuration = Usual(plan, node);
        if (node.Country.Length > 0)
        {
            configuration["country"] = node.Country;
        }

        if (plan.VpnRun is { } run)
        {
            configuration["vpn"]!["run"] = run;
        }

        if (plan.VpnEngine is { } engine)
        {
            configuration["vpn"]!["engine"] = engine;
        }

        if (plan.ReplaceAfter is { } silence)
        {
            configuration["voting"] = new JsonObject { ["replaceAfterMs"] = (int)silence.TotalMilliseconds, ["provenAfterMs"] = 0 };
        }

        return configuration;
    }

    private static JsonObject Usual(FleetPlan plan, PlannedNode node) => new()
    {
        ["cluster"] = plan.Cluster,
        ["node"] = node.Name,
        ["address"] = node.Address.ToString(),
        ["dataDirectory"] = plan.DataDirectory,
        ["members"] = new JsonArray([.. plan.Nodes.Select((member, i) => new JsonObject
        {
            ["name"] = member.Name,
            ["id"] = IdOf(i).Value,
            ["raft"] = $"{member.Address}:{plan.RaftPort}",
            ["fleet"] = $"{member.Address}:{plan.FleetPort}",
        })]),
        ["api"] = new JsonObject { ["listen"] = $"{plan.ApiAddress ?? node.Address}:{plan.ApiPort}" },
        ["vpn"] = new JsonObject { ["port"] = plan.VpnPort },
        ["tls"] = new JsonObject { ["authority"] = "ca.crt", ["certificate"] = "node.crt", ["key"] = "node.key" },
        ["dns"] = Dns(plan),
        ["detection"] = new JsonObject { ["contactTimeoutMs"] = (int)plan.ContactTimeout.TotalMilliseconds },
    };

    private static JsonObject Dns(FleetPlan plan)
    {
        var dns = new JsonObject { ["zone"] = plan.Zone, ["domain"] = plan.Domain, ["ttlSeconds"] = 60, ["tokenFile"] = TokenFile };
        if (plan.DnsApi is not null)
        {
            dns["api"] = plan.DnsApi.ToString();
        }

        return dns;
    }

    private static NodeId IdOf(int position) => new((ulong)position + 1);
}
