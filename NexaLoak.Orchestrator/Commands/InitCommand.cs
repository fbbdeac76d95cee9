using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using System.Security.Cryptography;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak node init</c>: writes the files of a new fleet.</summary>
internal static class InitCommand
{
    private const int MostFounders = 9;

    private static readonly Option<string> Out = new("--out")
    {
        Description = "Output directory. It must be new or empty.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<List<PlannedNode>> Nodes = new("--nodes")
    {
        Description = "The servers' names and public IPv4 addresses, separated by commas. "
            + "With 3, 5, 7 or 9, the fleet survives the loss of a minority.",
        HelpName = "n1=IP[,n2=IP…]",
        Required = true,
        CustomParser = ParseNodes,
    };

    private static readonly Option<string> Zone = CheckedOption.Domain("--zone", "The zone at Cloudflare, such as example.com.");
    private static readonly Option<string> Domain =
        CheckedOption.Domain("--domain", "The domain in the zone that the users connect to, such as vpn.example.com.");

    private static readonly Option<string?> Cluster = new("--cluster")
    {
        Description = "Cluster ID, which marks the fleet's DNS records. The default is random.",
        HelpName = "ID",
    };

    private static readonly Option<string?> TokenFile = new("--token-file")
    {
        Description =
            "File with the Cloudflare API token, which is copied to each node's directory. Without it, the token files are empty.",
        HelpName = "FILE",
    };

    private static readonly Option<string> Data = new("--data")
    {
        Description = "The nodes' data directory: relative to the configuration, or absolute. "
            + $"'nexaloak node install' changes it to {PackageLayout.DataDirectory}, which the Debian package needs.",
        HelpName = "DIR",
        DefaultValueFactory = _ => "data",
    };

    private static readonly Option<int> RaftPort = CheckedOption.Port("--raft-port", "TCP port for Raft, between the voters.", 7400);
    private static readonly Option<int> FleetPort = CheckedOption.Port("--fleet-port", "TCP port for servers that join later.", 7401);
    private static readonly Option<int> ApiPort = CheckedOption.Port("--api-port", "TCP port of the status API, on loopback.", 7480);
    private static readonly Option<int> VpnPort = CheckedOption.Port("--vpn-port", "TCP port of the VPN service.", 443);

    private static readonly Option<string> VpnRun = new Option<string>("--vpn-run")
    {
        Description = "What runs the VPN engine: the node (child, which subscriptions and limits need), its own systemd unit (unit; "
            + "see reference/systemd-units.md in the manual), or you (elsewhere).",
        DefaultValueFactory = _ => "child",
    }.AcceptOnlyFromAmong("child", "unit", "elsewhere");

    private static readonly Option<string> Engine = new Option<string>("--engine")
    {
        Description = "The VPN engine on the servers. The default is v2ray.",
    }.AcceptOnlyFromAmong("v2ray", "xray");

    public static Command Build()
    {
        Cluster.Validators.Add(static result =>
            CheckedOption.Require(result, Identifier.IsValid, $"is not a valid cluster ID. {Identifier.Rule}")
        );
        Zone.Required = Domain.Required = true;
        var command = new Command(
            "init",
            "Create the config, certificates and keys for a manual setup. 'nexaloak up' does this and all later steps for you."
        )
        {
            Out, Nodes, Domain, Zone, Cluster, TokenFile, Data, RaftPort, FleetPort, ApiPort, VpnPort, VpnRun, Engine,
        };
        command.WithExamples(
            "nexaloak node init --out fleet --nodes n1=203.0.113.1 --zone example.com --domain vpn.example.com --token-file token"
        );
        command.Validators.Add(static result =>
        {
            (string domain, string zone) = (CheckedOption.ReadDomain(result, Domain), CheckedOption.ReadDomain(result, Zone));
            if (domain.Length > 0 && zone.Length > 0 && !DomainName.IsWithin(domain, zone))
            {
                result.AddError($"The domain '{domain}' is not in the zone '{zone}'.");
            }
        });
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string folder = Path.GetFullPath(arguments.GetRequiredValue(Out));
        var plan = new FleetPlan
        {
            Cluster = arguments.GetValue(Cluster) ?? $"nl-{RandomNumberGenerator.GetHexString(8, lowercase: true)}",
            Nodes = arguments.GetRequiredValue(Nodes),
            Zone = CheckedOption.ReadDomain(arguments.CommandResult, Zone),
            Domain = CheckedOption.ReadDomain(arguments.CommandResult, Domain),
            Token = arguments.GetValue(TokenFile) is { } file ? await ReadTokenAsync(file, cancellationToken) : null,
            DataDirectory = arguments.GetRequiredValue(Data),
            RaftPort = arguments.GetValue(RaftPort),
            FleetPort = arguments.GetValue(FleetPort),
            ApiPort = arguments.GetValue(ApiPort),
            VpnPort = arguments.GetValue(VpnPort),
            VpnRun = arguments.GetValue(VpnRun),
            VpnEngine = arguments.GetValue(Engine),
        };
        FleetFolder.Write(folder, plan);
        Describe(arguments.InvocationConfiguration.Output, folder, plan);
        return 0;
    }

    /// <summary>Reads the file that <c>--token-file</c> names.</summary>
    /// <exception cref="OperatorException">It holds no token.</exception>
    public static async Task<string> ReadTokenAsync(string file, CancellationToken cancellationToken)
    {
        try
        {
            return await new CloudflareTokenFile(file).ReadAsync(cancellationToken);
        }
        catch (InvalidDataException error)
        {
            throw new OperatorException(
                $"{error.Message}. Correct the file, or leave out --token-file and fill in the tokens later.", error);
        }
    }

    private static void Describe(TextWriter output, string folder, FleetPlan plan)
    {
        output.WriteLine($"Cluster {plan.Cluster} for {plan.Domain}, written to {folder}:");
        output.WriteLine("  ca.crt, ca.key   the cluster's certificate authority; keep ca.key safe and off the nodes");
        foreach (PlannedNode node in plan.Nodes)
        {
            string files = $"{FleetFolder.ConfigurationFile}, ca.crt, node.crt, node.key, node.revocation, {FleetFolder.TokenFile}";
            output.WriteLine($"  {node.Name}/   for {node.Address}: {files}");
        }

        output.WriteLine("Next:");
        output.WriteLine(plan.Token is null
            ? $"  1. Put a Cloudflare API token (Zone:Read and DNS:Edit on {plan.Zone}) into each {FleetFolder.TokenFile}."
            : "  1. The Cloudflare token is in place.");
        output.WriteLine($"  2. Open TCP port {plan.VpnPort} to users, and {plan.RaftPort} and {plan.FleetPort} between the servers.");
        output.WriteLine("  3. With the Debian package and the VPN engine on each server, install its directory, which holds its key:");
        foreach (PlannedNode node in plan.Nodes)
        {
            output.WriteLine(InstallCommand.Steps(Path.Combine(folder, node.Name), node.Name, node.Address));
        }

        output.WriteLine($"     Without the package, run in that directory: nexaloak node serve --config {FleetFolder.ConfigurationFile}");
        output.WriteLine(plan.VpnRun == "elsewhere" ? $"  4. Start your VPN service on port {plan.VpnPort} of each server." : $"""
              4. On {plan.Nodes[0].Name}, get a certificate (--agree accepts Let's Encrypt's terms), start the VPN and add a user:
                   nexaloak dns certificate enable --agree
                   nexaloak vpn preset tls
                   nexaloak users add alice
            """);
        output.WriteLine("  To add a server, run 'nexaloak servers join-token' on one of these, then "
            + "'nexaloak node join TOKEN' on the new one.");
    }

    private static List<PlannedNode>? ParseNodes(ArgumentResult result)
    {
        var nodes = new List<PlannedNode>();
        const StringSplitOptions Tidy = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        foreach (string part in result.Tokens.SelectMany(token => token.Value.Split([',', ';', '\n'], Tidy)))
        {
            string[] pair = part.Split('=', StringSplitOptions.TrimEntries);
            if (pair.Length != 2 || !Identifier.IsValid(pair[0]) || !FleetRules.IsAddress(pair[1]))
            {
                result.AddError($"'{part}' in --nodes is not NAME=IPV4, such as n1=203.0.113.7. For names: {Identifier.Rule}");
                return null;
            }

            var address = IPAddress.Parse(pair[1]);
            if (nodes.Exists(node => node.Name == pair[0] || node.Address.Equals(address)))
            {
                result.AddError($"'{part}' in --nodes repeats a name or an address. Give each node its own.");
                return null;
            }

            nodes.Add(new PlannedNode(pair[0], address));
        }

        if (nodes.Count == 0)
        {
            result.AddError("--nodes names no server. Give at least one, such as n1=203.0.113.7.");
            return null;
        }

        if (nodes.Count > MostFounders)
        {
            result.AddError($"{nodes.Count} servers are too many for --nodes. "
                + $"List at most {MostFounders}, preferably 3 or 5, and add the others with 'nexaloak node join'.");
            return null;
        }

        return nodes;
    }
}
