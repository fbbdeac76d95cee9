using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Paths;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak vpn paths</c>: the ways in which apps connect.</summary>
internal static class VpnPathsCommand
{
    private static readonly Option<string?> Inbound = Text(
        "--inbound",
        "NAME",
        "The inbound. The default is the first that suits each kind of app."
    );
    private static readonly Option<string?> Sni = Text("--sni", "HOST", "The name in the handshake, such as one on an allowlist.");
    private static readonly Option<string?> Fingerprint = Text("--fingerprint", "BROWSER", "The browser to imitate, such as safari.");
    private static readonly Option<string?> Fragment = Text("--fragment", "BYTES,MS", "Split the handshake, as in 100-200,10-20.");
    private static readonly Option<string?> Address = Text("--address", "HOST", "The name or address of a proxy or CDN.");
    private static readonly Option<string?> Title = Text("--title", "TEXT", "The name of the link.");
    private static readonly Option<int?> Port = new("--port")
    {
        Description = "The port of your own proxy, or of a CDN.",
        HelpName = "PORT",
    };
    private static readonly Option<bool> Ordinary = new("--ordinary") { Description = "Make it an ordinary path instead of a reserve." };

    public static Command Build()
    {
        var paths = new Command("paths", "List, add or remove the ways in which apps connect.")
        {
            LocalNode.Config,
            LocalNode.Json,
            BuildAdd(),
            BuildReserves(),
            BuildRemove(),
        };
        paths.SetAction(ListAsync);
        return paths.WithExamples("nexaloak vpn paths").WithDefaultVerb("nexaloak vpn paths list", "List the paths, and where they work.");
    }

    private static Command BuildAdd()
    {
        var add = new Command("add", "Add a path with another SNI, fingerprint or address. Existing links keep working.")
        {
            Sni,
            Fingerprint,
            Fragment,
            Address,
            Port,
            Title,
            Inbound,
            Ordinary,
            LocalNode.Config,
            LocalNode.Json,
        };
        add.SetAction(
            (arguments, cancellation) => VpnCommand.ChangeAsync(arguments, PathOperations.Add, ToRequest(arguments), cancellation)
        );
        return add.WithImpactOptions()
            .WithExamples("nexaloak vpn paths add --sni www.example.org", "nexaloak vpn paths add --fingerprint safari");
    }

    private static PathRequest ToRequest(ParseResult arguments) =>
        new(
            arguments.GetValue(Inbound),
            arguments.GetValue(Sni),
            arguments.GetValue(Fingerprint),
            arguments.GetValue(Fragment),
            arguments.GetValue(Address),
            arguments.GetValue(Port),
            arguments.GetValue(Title),
            Reserve: !arguments.GetValue(Ordinary)
        );

    private static Command BuildReserves()
    {
        var port = new Option<int?>("--port")
        {
            Description = "Their TCP and UDP port. The default is 2087. Existing reserves move there, which breaks their links.",
            HelpName = "PORT",
        };
        var add = new Command("add-reserves", "Add the reserves of the preset reality to any config. Existing links keep working.")
        {
            port,
            LocalNode.Config,
            LocalNode.Json,
        };
        add.SetAction(
            (arguments, cancellation) =>
                VpnCommand.ChangeAsync(arguments, PathOperations.AddReserves, new(arguments.GetValue(port)), cancellation)
        );
        return add.WithImpactOptions().WithExamples("nexaloak vpn paths add-reserves");
    }

    private static Command BuildRemove()
    {
        var id = new Argument<string>("ID") { Description = "The path's ID, from 'nexaloak vpn paths'." };
        var remove = new Command("remove", "Remove a path.") { id, LocalNode.Config, LocalNode.Json };
        remove.SetAction(
            (arguments, cancellation) =>
                VpnCommand.ChangeAsync(arguments, PathOperations.Remove, new(arguments.GetRequiredValue(id)), cancellation)
        );
        return remove.WithImpactOptions().WithExamples("nexaloak vpn paths remove 3f9a61c2 --dry-run");
    }

    private static Task<int> ListAsync(ParseResult arguments, CancellationToken cancellationToken) =>
        LocalNode.AskAsync(arguments, async node =>
        {
            InboundsResponse list = await node.CallAsync(VpnOperations.GetInbounds, new EmptyRequest(), cancellationToken);
            IEnumerable<string> lines = list.Inbounds.SelectMany(inbound => inbound.Paths ?? [], Describe);
            if (list.IsChanging)
            {
                lines = lines.Append("This list lacks a change that is being rolled out. Wait for it with 'nexaloak vpn rollout --wait'.");
            }

            return arguments.GetValue(LocalNode.Json)
                ? JsonSerializer.Serialize(list, VpnOperations.GetInbounds.ResponseType!)
                : string.Join(
                    '\n',
                    lines.DefaultIfEmpty("There are no paths yet. Create a VPN config with 'nexaloak vpn preset reality'.")
                );
        });

    private static string Describe(InboundStatus inbound, ClientPathStatus path) =>
        $"{path.Id}  {inbound.Name}, path {path.Number}: "
        + path switch
        {
            { Link.Works: false } => $"no link, because {path.Link.Detail}",
            { WorkingServers: [], FailingServers: [] } => $"{path.Link.Detail}; untested",
            _ => $"{path.Link.Detail}{On("works", path.WorkingServers)}{On("fails", path.FailingServers)}",
        }
        + (path.Reason is null ? "" : $": {path.Reason}");

    private static string On(string result, IReadOnlyList<string> servers) =>
        servers.Count > 0 ? $"; {result} on {string.Join(", ", servers)}" : "";

    private static Option<string?> Text(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };
}
