using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Geo;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak vpn</c>: the configuration of the fleet's VPN services.</summary>
internal static class VpnCommand
{
    /// <summary>How long a node may take to accept a config, which its engine tests first.</summary>
    public static readonly TimeSpan ChangeTimeout = ProgramTimeout.Max + TimeSpan.FromMinutes(1);

    private static readonly Argument<string> Document = new("FILE")
    {
        Description = "The VPN config template, in the JSON format of V2Ray or Xray. Geo files that it names are taken from its directory.",
    };

    private static readonly Argument<string> Server = NameArguments.Server;

    private static readonly Option<bool> Operator = new("--template", "--operator")
    {
        Description = "Show the template as it was set, without what nexaloak adds for this node.",
    };

    public static Command Build()
    {
        var set = new Command("set", "Set the VPN config template, and roll it out to all servers.")
        {
            Document,
            LocalNode.Config,
            LocalNode.Json,
        }.WithImpactOptions();
        set.WithExamples("nexaloak vpn set service.json --dry-run", "nexaloak vpn set service.json");
        set.SetAction(SetAsync);
        var rollback = new Command("rollback", "Roll out the VPN config that was stable before the current one.")
        {
            LocalNode.Config,
            LocalNode.Json,
        }.WithImpactOptions();
        rollback.WithExamples("nexaloak vpn rollback --dry-run", "nexaloak vpn rollback");
        rollback.SetAction((arguments, cancellation) => ChangeAsync(arguments, VpnOperations.RollBack, new(), cancellation));
        var example = new Command("example", "Print a sample template for 'vpn set': VLESS over TLS, with subscriptions. "
            + "For a ready-made config, use 'vpn preset'.");
        example.WithExamples("nexaloak vpn example > service.json");
        example.SetAction(arguments => arguments.InvocationConfiguration.Output.WriteLine(ExampleDocument.Text));
        var show = new Command("show", "Show the config of this node's VPN service.") { LocalNode.Config, LocalNode.Json, Operator };
        show.WithExamples("nexaloak vpn show --template");
        show.SetAction(ShowAsync);
        return new Command("vpn", "Set the VPN config and engine; start or stop VPN services.")
        {
            example,
            set,
            show,
            rollback,
            VpnEngineCommand.Build(),
            VpnRolloutCommand.Build().WithDefaultVerb("nexaloak vpn rollout show", "Show its progress."),
            VpnPresetCommand.Build(),
            VpnPathsCommand.Build(),
            VpnKeyCommand.Build().WithDefaultVerb("nexaloak vpn key show", "Show the public key."),
            Steer("restart", "Restart a server's VPN service, after draining it for up to a minute if others can take its users.")
                .WithExamples("nexaloak vpn restart n4"),
            Steer("stop", "Stop a server's VPN service, and remove its address from DNS.").WithExamples("nexaloak vpn stop n4"),
            Steer("start", "Start a stopped VPN service.").WithExamples("nexaloak vpn start n4"),
        }.WithExamples("nexaloak vpn engine install", "nexaloak vpn preset reality");
    }

    private static Command Steer(string verb, string description)
    {
        var command = new Command(verb, description) { Server, LocalNode.Config, LocalNode.Json };
        command.SetPost(arguments => $"servers/{Uri.EscapeDataString(arguments.GetRequiredValue(Server))}/service/{verb}");
        return command;
    }

    private static async Task<int> SetAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string file = arguments.GetRequiredValue(Document);
        string text = DocumentFile.Read(file);

        // The node checks it once more; here the messages name the file.
        string[] names = GeoNames.In(text, file);
        return await LocalNode.AskAsync(arguments, async node =>
        {
            var request = new VpnTemplateRequest(text)
            {
                Force = ImpactOptions.IsForced(arguments),
                Files = await GeoUploads.SendAsync(node, names, Path.GetDirectoryName(Path.GetFullPath(file))!, cancellationToken),
            };
            await ImpactOptions.ConfirmAsync(arguments, async () => (await SendAsync(isDryRun: true)).Impact, cancellationToken);

            // Nodes of earlier versions have only the v1 route.
            return request.Files is null
                ? await node.PostAsync(V1Url.Of("vpn", ImpactOptions.ToParameters(arguments)), text, cancellationToken)
                : Describe(await SendAsync(arguments.GetValue(ImpactOptions.DryRun)), arguments);

            Task<VpnTemplateUpdateResponse> SendAsync(bool isDryRun) =>
                node.CallAsync(VpnOperations.SetTemplate, request, cancellationToken, isDryRun);
        }, ChangeTimeout);
    }

    private static string Describe(VpnTemplateUpdateResponse update, ParseResult arguments) => arguments.GetValue(LocalNode.Json)
        ? JsonSerializer.Serialize(update, VpnOperations.SetTemplate.ResponseType!)
        : VpnV1.Describe(update, arguments.GetValue(ImpactOptions.DryRun));

    /// <summary>Runs an operation that changes the VPN config, with the <see cref="ImpactOptions"/>.</summary>
    public static Task<int> ChangeAsync<TRequest>(
        ParseResult arguments, ApiOperation<TRequest, VpnTemplateUpdateResponse> operation, TRequest change,
        CancellationToken cancellationToken)
        where TRequest : ForceRequest =>
        LocalNode.AskAsync(arguments, async node =>
        {
            bool isDryRun = arguments.GetValue(ImpactOptions.DryRun);
            TRequest request = change with { Force = ImpactOptions.IsForced(arguments) };
            await ImpactOptions.ConfirmAsync(arguments, async () => (await SendAsync(isDryRun: true)).Impact, cancellationToken);
            return Describe(await SendAsync(isDryRun), arguments);

            Task<VpnTemplateUpdateResponse> SendAsync(bool isDryRun) => node.CallAsync(operation, request, cancellationToken, isDryRun);
        }, ChangeTimeout);

    private static async Task<int> ShowAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using OperatorClient node = LocalNode.Connect(arguments);
        bool isOperators = arguments.GetValue(Operator);
        string text = await node.GetAsync(isOperators ? "vpn/document" : "vpn", cancellationToken);
        arguments.InvocationConfiguration.Output.WriteLine(text.TrimEnd('\n'));
        string refusal = isOperators ? "" : await node.GetAsync("vpn/refusal", cancellationToken);
        if (refusal.Length > 0)
        {
            arguments.InvocationConfiguration.Error.WriteLine($"nexaloak: {refusal}");
        }

        return 0;
    }
}
