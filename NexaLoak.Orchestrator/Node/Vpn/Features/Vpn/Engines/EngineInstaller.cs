using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Receives an engine on this voter, checks it, and has the fleet distribute it.</summary>
internal sealed class EngineInstaller(
    VpnSettings settings,
    VpnSite site,
    EngineFiles files,
    ChildLauncher launcher,
    FleetRequests requests,
    ImpactCheck check
)
{
    /// <summary>How long the downloads of a release may take together.</summary>
    public static readonly TimeSpan DownloadTimeout = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan UnpackTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Installs an uploaded program or zip.</summary>
    public Task<AccessImpact?> InstallFileAsync(EngineFileRequest request, Stream content, CancellationToken cancellationToken)
    {
        string? declared = request.Version is null ? null : NameOf(KindOf(request.Engine), request.Version);
        return InstallAsync(
            async scratch =>
            {
                string file = Path.Combine(scratch, "upload");
                string hash = await EngineFiles.WriteAsync(content, file, cancellationToken);
                return [await InspectAsync(file, hash, declared, cancellationToken)];
            },
            request.Force,
            cancellationToken
        );
    }

    /// <summary>Installs a release for all architectures of the fleet. A dry run downloads nothing.</summary>
    public async Task<AccessImpact?> InstallReleaseAsync(EngineReleaseRequest request, CancellationToken cancellationToken)
    {
        EngineKind kind = KindOf(request.Engine);
        string? name = NameIn(request);
        using var release = new EngineRelease(kind, request.BaseUrl);
        return FleetRequests.IsDryRun
            ? check.Require(requests.Fleet, name ?? kind.ToString(), request.Force)
            : await InstallAsync(
                scratch => DownloadAsync(release, kind, name, scratch, cancellationToken),
                request.Force,
                cancellationToken
            );
    }

    /// <summary>The requested engine; <c>null</c> for the latest, which only a download identifies.</summary>
    public static string? NameIn(EngineReleaseRequest request) =>
        request.Version == EngineRelease.Latest ? null : NameOf(KindOf(request.Engine), request.Version);

    private static EngineKind KindOf(string? engine) => engine == "v2ray" ? EngineKind.V2Ray : EngineKind.Xray;

    private static string NameOf(EngineKind kind, string version)
    {
        string digits = version.StartsWith('v') ? version[1..] : version;
        return EngineBuild.IsVersion(digits)
            ? OperatorException.Validate(() => EngineFinder.RequireSupported(new Engine("", kind, Version.Parse(digits)))).Name
            : throw OperatorException.Invalid($"'{FleetRules.ToText(version)}' is not a version. Write three numbers, such as 26.7.28.");
    }

    private async Task<List<Received>> DownloadAsync(
        EngineRelease release,
        EngineKind kind,
        string? name,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(DownloadTimeout);
        name ??= NameOf(kind, await release.FindLatestAsync(timeout.Token));
        List<Received> received = [];

        // An exit node's word for its architecture must not make the whole request fail.
        IEnumerable<string> others = requests.Fleet.Nodes.Values.Select(node => node.Profile.Architecture).Intersect(["amd64", "arm64"]);
        foreach (string architecture in others.Prepend(EngineArchive.OwnArchitecture).Distinct())
        {
            (string file, string hash) = (Path.Combine(scratch, architecture), "");
            await release.DownloadAsync(
                name.Split(' ')[1],
                architecture,
                async content => hash = await EngineFiles.WriteAsync(content, file, timeout.Token),
                timeout.Token
            );
            received.Add(await InspectAsync(file, hash, name, cancellationToken));
        }

        return received;
    }

    private async Task<Received> InspectAsync(string file, string hash, string? declared, CancellationToken cancellationToken)
    {
        string program = await EngineArchive.UnpackAsync(file, $"{file}.unpacked", "engine", cancellationToken);
        string architecture = EngineArchive.ArchitectureOf(program);
        string name =
            architecture == EngineArchive.OwnArchitecture
                ? await AskNameAsync(program, cancellationToken)
                : declared
                    ?? throw OperatorException.Invalid(
                        $"The file is for {architecture}, so {site.Node} can't run it to read its version. Add --engine-version."
                    );
        return name == (declared ?? name)
            ? new Received(file, new EngineBuild(name, architecture, hash, new FileInfo(file).Length))
            : throw OperatorException.Invalid($"The file is {name}, not {declared}. Check the engine and the version.");
    }

    private async Task<string> AskNameAsync(string program, CancellationToken cancellationToken) =>
        await EngineFinder.AskAsync(program, launcher, cancellationToken) is { } engine
            ? NameOf(engine.Kind, engine.Version.ToString())
            : throw OperatorException.Invalid(
                "The program does not identify itself as V2Ray or Xray. Check that the file is the right one, and complete."
            );

    private async Task<AccessImpact?> InstallAsync(
        Func<string, Task<List<Received>>> receive,
        bool? force,
        CancellationToken cancellationToken
    )
    {
        await requests.WaitForAgreementAsync(Command.KindOneofCase.RequestEngine, cancellationToken);

        // This request supplies the file whose absence the node has reported, as after a restore.
        FleetEngine before = requests.Fleet.Engine;
        EngineStock stock = before.StockOf(site.Node);
        bool lacksFile = before.BuildOf(stock.Failed, EngineArchive.OwnArchitecture) is not { } build || !files.Has(build.Hash);
        string? obsoleteError = lacksFile && settings.Run is VpnRun.Child ? stock.Error : null;
        List<Received> received = await ReceiveAsync(receive);
        var request = new RequestEngine { Name = received[0].Build.Name, Builds = { received.Select(one => one.Build.ToRecord()) } };
        AccessImpact? impact = check.Require(requests.Fleet, request.Name, force);
        await requests.SendAsync(new Command { RequestEngine = request }, cancellationToken);

        // The operator's next command may be a config that only this engine accepts. The response shows it if the wait was in vain.
        if (!FleetRequests.IsDryRun && settings.Run is not VpnRun.Elsewhere)
        {
            string name = requests.Fleet.Engine.Latest;
            await requests.WaitAsync(
                fleet =>
                    fleet.Engine.Has(site.Node, name)
                    || (fleet.Engine.StockOf(site.Node) is var now && now.Failed == name && now.Error != obsoleteError),
                UnpackTimeout,
                cancellationToken
            );
        }

        return impact;
    }

    private async Task<List<Received>> ReceiveAsync(Func<string, Task<List<Received>>> receive)
    {
        string scratch = "";
        try
        {
            List<Received> received = await receive(scratch = files.CreateScratch());
            foreach (Received one in received.Where(_ => !FleetRequests.IsDryRun))
            {
                files.Add(one.File, one.Build.Hash);
            }

            return received;
        }
        catch (Exception error) when (error is (IOException and not BadHttpRequestException) or UnauthorizedAccessException)
        {
            throw new OperatorException($"{site.Node} can't store the engine: {error.Message} Check its disk, and try again.", error);
        }
        finally
        {
            if (Directory.Exists(scratch))
            {
                Directory.Delete(scratch, recursive: true);
            }
        }
    }

    private sealed record Received(string File, EngineBuild Build);
}
