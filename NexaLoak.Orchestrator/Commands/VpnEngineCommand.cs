using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak vpn engine</c>: shows, installs or chooses the version of the VPN engine.</summary>
internal static class VpnEngineCommand
{
    private static readonly Argument<string?> Version = new("VERSION") { Description = "The version to roll out, such as 26.7.28." };

    private static readonly Argument<string?> Source = new("SOURCE")
    {
        Description = $"A version, or a file: the program, or the zip of a release. The default is the tested Xray, {TestedXray.Version}.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> Kind = new("--engine") { Description = "xray (the default) or v2ray.", HelpName = "NAME" };

    private static readonly Option<string?> From = new("--mirror", "--from")
    {
        Description = "Download from a mirror of the releases page on GitHub.",
        HelpName = "URL",
    };

    private static readonly Option<string?> FileVersion = new("--engine-version")
    {
        Description = "The file's version. Needed only if the voter has another architecture.",
        HelpName = "VERSION",
    };

    public static Command Build()
    {
        Kind.CompletionSources.Add("xray", "v2ray");
        var install = new Command("install", "Install Xray or V2Ray on all servers, present and future, from a release or a file.")
        {
            Source,
            Kind,
            From,
            FileVersion,
            LocalNode.Config,
            LocalNode.Json,
            ImpactOptions.DryRun,
            ImpactOptions.Force,
        };
        install.WithExamples("nexaloak vpn engine install", "nexaloak vpn engine install Xray-linux-64.zip");
        install.SetAction(InstallAsync);
        var engine = new Command("engine", "Show the engine's versions, or roll out one that the fleet has.")
        {
            LocalNode.Config,
            LocalNode.Json,
            install,
        }.WithImpactOptions();
        Command use = Verbs.Create("use", "Roll out a version that the fleet has.", Version).WithImpactOptions();
        return engine
            .WithChange(use.WithExamples("nexaloak vpn engine use 26.7.28"), RunAsync)
            .WithDefaultVerb("nexaloak vpn engine list", "List the versions.")
            .WithExamples("nexaloak vpn engine");
    }

    private static Task<int> RunAsync(string? version, ParseResult arguments, CancellationToken cancellation) =>
        LocalNode.AskAsync(arguments, node =>
            version is null
                ? node.RenderAsync(EngineOperations.Get, new EmptyRequest(), cancellation)
                : PinAsync(arguments, node, version.Trim(), cancellation)
        );

    private static async Task<string> PinAsync(ParseResult arguments, OperatorClient node, string name, CancellationToken cancellationToken)
    {
        await ImpactOptions.ConfirmAsync(
            arguments,
            async () => (await node.CallAsync(EngineOperations.Pin, new EnginePinRequest(name), cancellationToken, isDryRun: true)).Impact,
            cancellationToken
        );
        var request = new EnginePinRequest(name) { Force = ImpactOptions.IsForced(arguments) };
        return await node.RenderAsync(EngineOperations.Pin, request, cancellationToken, arguments.GetValue(ImpactOptions.DryRun));
    }

    private static async Task<int> InstallAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string source = arguments.GetValue(Source) ?? EngineRelease.Latest;
        string? kind = arguments.GetValue(Kind);
        if (source is "xray" or "v2ray" && !File.Exists(source))
        {
            (source, kind) = (EngineRelease.Latest, kind ?? source);
        }

        bool isRelease = source == EngineRelease.Latest || EngineBuild.IsVersion(source.StartsWith('v') ? source[1..] : source);
        if (!isRelease && !File.Exists(source))
        {
            throw new OperatorException($"{source}: there is no such file. Name a file, a version such as 26.7.28, or latest.");
        }

        if (!isRelease && new FileInfo(source).Length > EngineBuild.MaxBytes)
        {
            throw new OperatorException($"{source} has more than {EngineBuild.MaxBytes >> 20} MiB. Check that it is an engine.");
        }

        if (arguments.GetValue(isRelease ? FileVersion : From) is not null)
        {
            throw new OperatorException(
                isRelease ? "--engine-version is for files. Leave it out." : "--mirror is for releases. Leave it out."
            );
        }

        (string Name, object? Value)[] fields =
        [
            ("version", isRelease ? source : arguments.GetValue(FileVersion)),
            ("engine", kind),
            ("baseUrl", arguments.GetValue(From)),
            .. ImpactOptions.ToParameters(arguments),
        ];
        using OperatorClient node = LocalNode.Connect(arguments, EngineInstaller.DownloadTimeout + TimeSpan.FromMinutes(2));
        arguments.InvocationConfiguration.Output.WriteLine(
            isRelease
                ? await node.PostAsync(V1Url.Of("engine/release", fields), "", cancellationToken)
                : await node.PostFileAsync(V1Url.Of("engine/file", fields), source, cancellationToken)
        );
        return 0;
    }
}
