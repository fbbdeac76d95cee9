using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Access;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak dashboard</c>: the way to the page, and in.</summary>
internal static class DashboardCommand
{
    private const string Once = "valid for ten minutes and one login";

    private static readonly Option<string?> Name = new("--name") { Description = "Who logs in, for the audit log.", HelpName = "NAME" };
    private static readonly Option<string?> Scope = new("--scope")
    {
        Description = "As for 'admin tokens add'. The default is all.",
        HelpName = "SCOPES",
    };

    private static readonly Option<int?> Days = new("--days") { Description = "The login's lifetime.", HelpName = "N" };
    private static readonly Option<bool> Tunnel = new("--tunnel") { Description = "Use SSH, although HTTPS is enabled." };
    private static readonly Option<bool> AllowScripts = new("--allow-scripts")
    {
        Description = "Also allow upgrades, scripts and programs there. A stolen admin login then gives root on every server.",
    };

    private static readonly Argument<string?> AdminName = new("NAME")
    {
        Description = "The admin name. By default the fleet chooses one.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Build()
    {
        var enable = new Command("enable", "Serve the dashboard over HTTPS, behind a secret path.")
        {
            AdminName, AllowScripts, LocalNode.Config, LocalNode.Json,
        };
        enable.WithExamples("nexaloak dashboard enable");
        enable.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => EnableAsync(arguments, node, cancellation)));
        var disable = new Command("disable", "Stop serving it over HTTPS.") { LocalNode.Config, LocalNode.Json };
        disable.WithExamples("nexaloak dashboard disable");
        disable.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => DisableAsync(node, cancellation)));
        var command = new Command(
            "dashboard",
            "Print a login link for the web dashboard. Without HTTPS, it also opens an SSH tunnel until Ctrl-C."
        )
        {
            Name, Scope, Days, Tunnel, LocalNode.Config, LocalNode.Json, enable, disable,
        };
        command.WithExamples("nexaloak dashboard");
        command.SetAction(async (arguments, cancellation) =>
        {
            bool wantsJson = arguments.GetValue(LocalNode.Json);
            using RemoteFleet? fleet = LocalNode.FindFleet(arguments);
            if (fleet is not null)
            {
                return await DashboardTunnel.RunAsync(
                    fleet, OptionsIn(arguments), arguments.InvocationConfiguration.Output, wantsJson,
                    open => BackupKeepCommand.WatchAsync(fleet.Profile, fleet.Chosen, open), cancellation);
            }

            NodeConfiguration node = LocalNode.Read(arguments);
            using var client = new OperatorClient(node.DataDirectory);
            string[]? scopes = arguments.GetValue(Scope) is { } words ? ScopeWords.Of(ScopeWords.Read(words)) : null;
            var request = new LoginLinkRequest(
                arguments.GetValue(Name), scopes, arguments.GetValue(Days), arguments.GetValue(Tunnel) ? true : null);
            LoginLinkResponse link = await client.CallAsync(AccessOperations.CreateLoginLink, request, cancellation);
            arguments.InvocationConfiguration.Output.WriteLine(Describe(node, link, wantsJson));
            return 0;
        });
        return command;
    }

    private static string[] OptionsIn(ParseResult arguments) =>
        [
            .. ((Option[])[Name, Scope, Days]).Select(arguments.GetResult).OfType<OptionResult>().Where(one => one.Tokens.Count > 0)
                .Select(one => $"{one.Option.Name}={one.Tokens[^1].Value}"),
            .. arguments.GetValue(Tunnel) ? (string[])[Tunnel.Name] : [],
        ];

    private static async Task<string> EnableAsync(ParseResult arguments, OperatorClient node, CancellationToken cancellationToken)
    {
        var request = new DashboardRequest(arguments.GetValue(AdminName), arguments.GetValue(AllowScripts));
        DashboardResponse served = await node.CallAsync(DashboardOperations.Enable, request, cancellationToken);
        if (node.WantsJson)
        {
            return JsonSerializer.Serialize(served, DashboardOperations.Enable.ResponseType!);
        }

        LoginLinkResponse link = await node.CallAsync(AccessOperations.CreateLoginLink, new LoginLinkRequest(), cancellationToken);
        return $"The dashboard is at {served.Url}\nA new name needs a few minutes for its DNS records and its certificate.\n"
            + $"Upgrades, scripts and programs {(served.AllowScripts ? "are allowed there" : "still need SSH")}.\n"
            + string.Concat(served.Warnings.Select(text => $"Warning: {text}\n"))
            + $"{Invite(link.Url!)}\n'nexaloak dashboard' prints another link.";
    }

    private static async Task<string> DisableAsync(OperatorClient node, CancellationToken cancellationToken)
    {
        DashboardResponse served = await node.CallAsync(DashboardOperations.Disable, new EmptyRequest(), cancellationToken);
        return node.WantsJson
            ? JsonSerializer.Serialize(served, DashboardOperations.Disable.ResponseType!)
            : "The dashboard is no longer served over HTTPS. 'nexaloak admin tokens list' shows the logins, which stay valid.";
    }

    private static string Invite(string url) => $"Scan this code or open the link ({Once}):\n{QrPicture.Draw(url)}\n  {url}";

    private static string Describe(NodeConfiguration node, LoginLinkResponse link, bool wantsJson)
    {
        if (link.Url is not null)
        {
            return wantsJson ? DashboardTunnel.ToJson(link.Url, tunnelTarget: null) : Invite(link.Url);
        }

        if (node.ApiTls is not null)
        {
            string host = node.ApiName.Length > 0 ? node.ApiName : node.Api.Address.Equals(IPAddress.Any) ? node.Address.ToString() : node.Api.Address.ToString();
            string url = $"https://{host}:{node.Api.Port}/#log-in/{link.Code}";
            return wantsJson ? DashboardTunnel.ToJson(url, tunnelTarget: null) : $"Open this link ({Once}):\n  {url}";
        }

        string target = $"{(node.Api.Address.Equals(IPAddress.Any) ? IPAddress.Loopback : node.Api.Address)}:{node.Api.Port}";
        string local = $"http://localhost:{node.Api.Port}/#log-in/{link.Code}";
        return wantsJson
            ? DashboardTunnel.ToJson(local, target)
            : $"On your own machine, keep this running:\n  ssh -L {node.Api.Port}:{target} root@{node.Address}\n"
                + $"Then open this link there ({Once}):\n  {local}";
    }
}
