using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak status</c>: what a node knows of the fleet.</summary>
internal static class StatusCommand
{
    private const int Old = 3;
    private const int UsualPort = 7480;

    private static readonly ApiJson Indented = new(new JsonSerializerOptions(JsonSerializerDefaults.Web) { WriteIndented = true });

    private static readonly Option<Uri?> Api = new("--api")
    {
        Description = "Address of the node's API, such as 127.0.0.1:7480. Without --api and --config, the environment variable NEXALOAK_API "
            + "names the node, and NEXALOAK_TOKEN holds its token.",
        HelpName = "URL",
        CustomParser = ParseAddress,
    };

    private static readonly Option<bool> Verbose = new("--verbose")
    {
        Description = "Also show the effects of each finding, dismissed advice, and the state of Raft, DNS and the VPN config.",
    };

    public static Command Build()
    {
        var command = new Command(
            "status",
            "Show the fleet's health, and why a server is not in DNS. "
                + "Exit codes: 0 if the node follows a leader and is up to date, 3 if its view is stale, 1 if it is unreachable, 2 "
                + "for a usage error.")
        {
            LocalNode.Config, Api, Verbose, LocalNode.Json,
        };
        command.WithExamples("nexaloak status", "nexaloak status --api 127.0.0.1:7480 --json");
        command.Validators.Add(static result =>
        {
            if (result.GetResult(LocalNode.Config) is not null && result.GetResult(Api) is not null)
            {
                result.AddError("Specify either --config or --api, not both.");
            }
        });
        command.SetAction(RunAsync);
        return command;
    }

    private static Uri? ParseAddress(ArgumentResult result)
    {
        string text = result.Tokens[0].Value.Trim();
        bool isShort = !text.Contains("://", StringComparison.Ordinal);
        if (Uri.TryCreate(isShort ? $"http://{text}" : text, UriKind.Absolute, out Uri? address)
            && (address.Scheme == Uri.UriSchemeHttp || address.Scheme == Uri.UriSchemeHttps) && address.Host.Length > 0)
        {
            return isShort && address.IsDefaultPort && !text.EndsWith(":80", StringComparison.Ordinal)
                ? new UriBuilder(address) { Port = UsualPort }.Uri
                : address;
        }

        result.AddError($"'{text}' for --api is not an address such as 127.0.0.1:7480.");
        return null;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using RemoteFleet? fleet = arguments.GetValue(Api) is null ? LocalNode.FindFleet(arguments) : null;
        (StatusClient client, Uri api) = fleet is null ? Find(arguments) : await fleet.OpenStatusAsync(cancellationToken);
        using StatusClient open = client;
        NodeStatus status;
        try
        {
            status = await client.GetAsync(api, cancellationToken);
        }
        catch (IOException error)
        {
            throw new OperatorException(
                $"{error.Message} A node that was removed from its fleet stops by itself, and says so in its log. "
                    + "An overloaded one may answer too late. Run 'nexaloak doctor' there.",
                error);
        }

        if (fleet is not null && BackupKeepCommand.LastFailure(fleet.Profile) is { } failure)
        {
            arguments.InvocationConfiguration.Error.WriteLine($"nexaloak: {UpProgress.Printable(failure)}");
        }

        TextWriter output = arguments.InvocationConfiguration.Output;
        if (arguments.GetValue(LocalNode.Json))
        {
            output.WriteLine(JsonSerializer.Serialize(status, Indented.NodeStatus));
        }
        else
        {
            IReadOnlyList<string> lines = new StatusText(status, DateTimeOffset.UtcNow, Width()).Lines(arguments.GetValue(Verbose));
            output.WriteLine(Colour(lines[0], status.Verdict?.Level));
            output.WriteLine(string.Join(Environment.NewLine, lines.Skip(1)));
        }

        return status.Picture?.Fresh ?? status.Leader is not null ? 0 : Old;
    }

    // Whoever may ask this machine's node need not know the name on its certificate, nor have a token: root comes through the socket.
    private static (StatusClient Client, Uri Api) Find(ParseResult arguments)
    {
        if (arguments.GetValue(Api) is { } named)
        {
            return (new StatusClient(StatusClient.DefaultTimeout, token: RemoteNode.Token), named);
        }

        if (arguments.GetValue(LocalNode.Config) is null && RemoteNode.FromEnvironment() is { } remote)
        {
            return (new StatusClient(StatusClient.DefaultTimeout, token: remote.Token), remote.Api);
        }

        NodeConfiguration node = LocalNode.Read(arguments);
        return node.ApiTls is null && node.IsApiOpen
            ? (new StatusClient(StatusClient.DefaultTimeout), new Uri($"http://{node.Api}/"))
            : (new StatusClient(StatusClient.DefaultTimeout, OperatorSocket.PathIn(node.DataDirectory)), new Uri("http://operator/"));
    }

    // Somebody who sets COLUMNS means it, as 'watch' does, whose output is no terminal.
    private static int? Width() => int.TryParse(Environment.GetEnvironmentVariable("COLUMNS"), NumberStyles.None, CultureInfo.InvariantCulture, out int columns)
        && columns > 0 ? columns
        : !Console.IsOutputRedirected && Console.WindowWidth > 0 ? Console.WindowWidth
        : null;

    private static string Colour(string headline, string? level)
    {
        bool isPlain = Console.IsOutputRedirected || Environment.GetEnvironmentVariable("NO_COLOR") is { Length: > 0 }
            || Environment.GetEnvironmentVariable("TERM") is null or "" or "dumb";
        return isPlain ? headline : $"\e[1;{level switch { "needs-you" => 31, "handled" => 33, _ => 32 }}m{headline}\e[0m";
    }
}
