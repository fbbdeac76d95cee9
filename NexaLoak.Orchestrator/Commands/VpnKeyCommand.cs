using System.CommandLine;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Keys;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak vpn key</c>: the fleet's REALITY key.</summary>
internal static class VpnKeyCommand
{
    private const string KeyPath = "vpn/key";
    private const string RotatePath = "vpn/key/rotate";

    private static readonly Option<string?> From = new("--file")
    {
        Description = "File with the private key. The default is standard input.",
        HelpName = "FILE",
    };

    public static Command Build()
    {
        var import = new Command("import", "Import an existing REALITY private key, so that its links stay valid.")
        {
            From,
            LocalNode.Config,
            LocalNode.Json,
        }.WithImpactOptions();
        import.WithExamples("nexaloak vpn key import --file reality.key");
        import.SetAction(ImportAsync);
        var rotate = new Command("rotate", "Replace the key with a new one. All REALITY links change.")
        {
            LocalNode.Config,
            LocalNode.Json,
        }.WithImpactOptions();
        rotate.WithExamples("nexaloak vpn key rotate --dry-run");
        rotate.SetAction(RotateAsync);
        var key = new Command("key", "Show the fleet's REALITY public key; import or rotate the key.")
        {
            LocalNode.Config,
            LocalNode.Json,
            import,
            rotate,
        };
        key.WithExamples("nexaloak vpn key");
        key.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.GetAsync(KeyPath, cancellation)));
        return key;
    }

    private static async Task<int> ImportAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string text = await TextInput.ReadAsync(arguments.GetValue(From), "the private key", cancellationToken);
        return await SetAsync(arguments, RealityKeyOperations.Import, new RealityKeyRequest(text), KeyPath, text, cancellationToken);
    }

    private static Task<int> RotateAsync(ParseResult arguments, CancellationToken cancellationToken) =>
        SetAsync(arguments, RealityKeyOperations.Rotate, new ForceRequest(), RotatePath, "", cancellationToken);

    private static Task<int> SetAsync<TRequest>(
        ParseResult arguments,
        ApiOperation<TRequest, RealityKeyUpdateResponse> operation,
        TRequest request,
        string path,
        string body,
        CancellationToken cancellationToken
    )
        where TRequest : class => LocalNode.AskAsync(arguments, async node =>
        {
            await ImpactOptions.ConfirmAsync(
                arguments,
                async () => (await node.CallAsync(operation, request, cancellationToken, isDryRun: true)).Impact,
                cancellationToken,
                path == RotatePath ? "The old key cannot be recovered. Rotate the key?" : null
            );
            return await node.PostAsync(V1Url.Of(path, ImpactOptions.ToParameters(arguments)), body, cancellationToken);
        });
}
