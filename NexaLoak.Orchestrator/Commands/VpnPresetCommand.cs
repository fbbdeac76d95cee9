using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Presets;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak vpn preset</c>: sets or prints a ready-made VPN config.</summary>
internal static class VpnPresetCommand
{
    private static readonly Argument<string> Name = new Argument<string>("NAME")
    {
        Description = "reality: Vision and XHTTP behind REALITY, for Xray. tls: VLESS over TLS, for V2Ray and Xray.",
    }.AcceptOnlyFromAmong("reality", "tls");

    private static readonly Option<string?> Target = new("--target")
    {
        Description =
            "The site that REALITY imitates: a third party, or 'own' for the node's own. " + "The default is the current value, or 'own'.",
        HelpName = "HOST",
    };

    private static readonly Option<string> OlderClients = new Option<string>("--older-clients")
    {
        Description =
            "Whether REALITY accepts sing-box, Clash Meta and Xray before 26.3.27. The default is the current value, or 'refuse'.",
    }.AcceptOnlyFromAmong("allow", "refuse");

    private static readonly Option<bool> Print = new("--print") { Description = "Print the config for 'vpn set', and change nothing." };

    public static Command Build()
    {
        var preset = new Command("preset", "Roll out a ready-made VPN config. Applying it again keeps links valid.")
        {
            Name,
            Target,
            OlderClients,
            Print,
            LocalNode.Config,
            LocalNode.Json,
        }.WithImpactOptions();
        preset.WithExamples("nexaloak vpn preset reality", "nexaloak vpn preset tls --print > service.json");
        preset.SetAction(RunAsync);
        return preset;
    }

    private static Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken) =>
        LocalNode.AskAsync(
            arguments,
            async node =>
            {
                var request = new PresetRequest(
                    arguments.GetRequiredValue(Name),
                    arguments.GetValue(Target)?.Trim(),
                    arguments.GetValue(OlderClients)
                );
                string path = $"vpn/presets/{request.Name}";
                (string, object?)[] options = [("target", request.Target), ("olderClients", request.OlderClients)];
                if (arguments.GetValue(Print))
                {
                    return await node.GetAsync(V1Url.Of(path, options), cancellationToken);
                }

                await ImpactOptions.ConfirmAsync(
                    arguments,
                    async () => (await node.CallAsync(PresetOperations.Apply, request, cancellationToken, isDryRun: true)).Template.Impact,
                    cancellationToken
                );
                return await node.PostAsync(V1Url.Of(path, [.. options, .. ImpactOptions.ToParameters(arguments)]), "", cancellationToken);
            },
            VpnCommand.ChangeTimeout
        );
}
