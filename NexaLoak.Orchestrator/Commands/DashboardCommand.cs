using System.CommandLine;
using System.Net;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak dashboard</c>: the way to the page, and in.</summary>
internal static class DashboardCommand
{
    public static Command Build()
    {
        var command = new Command(
            "dashboard",
            "Print a login link for the web dashboard. On your own machine, it also opens the SSH tunnel until Ctrl-C."
        )
        {
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak dashboard");
        command.SetAction(async (arguments, cancellation) =>
        {
            bool wantsJson = arguments.GetValue(LocalNode.Json);
            using RemoteFleet? fleet = LocalNode.FindFleet(arguments);
            if (fleet is not null)
            {
                return await DashboardTunnel.RunAsync(fleet, arguments.InvocationConfiguration.Output, wantsJson, cancellation);
            }

            NodeConfiguration node = LocalNode.Read(arguments);
            using var client = new OperatorClient(node.DataDirectory);
            string code = await client.PostAsync("log-in-links", "", cancellation);
            await arguments.InvocationConfiguration.Output.WriteLineAsync(Describe(node, code, wantsJson));
            return 0;
        });
        return command;
    }

    private static string Describe(NodeConfiguration node, string code, bool wantsJson)
    {
        const string Once = "valid for ten minutes and one login";
        if (node.ApiTls is not null)
        {
            string host = node.ApiName.Length > 0 ? node.ApiName : node.Api.Address.Equals(IPAddress.Any) ? node.Address.ToString() : node.Api.Address.ToString();
            string url = $"https://{host}:{node.Api.Port}/#log-in/{code}";
            return wantsJson ? DashboardTunnel.ToJson(url, tunnelTarget: null) : $"Open this link ({Once}):\n  {url}";
        }

        string target = $"{(node.Api.Address.Equals(IPAddress.Any) ? IPAddress.Loopback : node.Api.Address)}:{node.Api.Port}";
        string local = $"http://localhost:{node.Api.Port}/#log-in/{code}";
        return wantsJson
            ? DashboardTunnel.ToJson(local, target)
            : $"On your own machine, keep this running:\n  ssh -L {node.Api.Port}:{target} root@{node.Address}\n"
                + $"Then open this link there ({Once}):\n  {local}";
    }
}
