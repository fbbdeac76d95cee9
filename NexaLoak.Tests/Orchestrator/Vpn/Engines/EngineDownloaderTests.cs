using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Engines;

/// <summary>Runs alone: another test's child process could inherit the unpacked program while it is open for writing.</summary>
[Platform("Linux")]
[NonParallelizable]
public sealed class EngineDownloaderTests
{
    private const string Version = "Xray 26.7.28";

    [Test]
    public async Task A_supplied_file_is_used_without_waiting_for_the_next_download()
    {
        byte[] program = "#!/bin/sh\necho Xray 26.7.28\n"u8.ToArray();
        string hash = Convert.ToHexStringLower(SHA256.HashData(program));
        var build = new EngineBuild(Version, EngineArchive.OwnArchitecture, hash, program.Length);
        var request = new RequestEngine { Name = Version, Builds = { build.ToRecord() } };
        var log = new FakeLog();
        log.AddHealthyNodes(1);
        log.Require(FleetBuilder.Agree());
        log.Require(new Command { RequestEngine = request });
        var raft = new FakeRaft(log);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true });

        // The clock stands still, so the retry delay never ends.
        var time = new ManualTimeProvider();
        using var data = new TempDirectory();
        using var launcher = new ChildLauncher();
        var settings = new VpnSettings(443) { Run = VpnRun.Child };
        var site = new VpnSite("n1", IPAddress.Loopback, data.Path, data.Path, []) { EngineFolder = Path.Combine(data.Path, "engines") };
        var files = new EngineFiles(data.Path);
        var voters = new NoVoters();
        using var downloader = new EngineDownloader(
            settings,
            site,
            files,
            new EngineShelf(settings, site, launcher, log.State),
            voters,
            launcher,
            raft,
            log.State,
            new FleetProposer(raft, time),
            time,
            NullLogger<EngineDownloader>.Instance
        );
        await downloader.StartAsync(CancellationToken.None);
        await Eventually.Holds(() => Stock().Error.Contains(NoVoters.Error, StringComparison.Ordinal), "the download fails");

        string upload = Path.Combine(files.CreateScratch(), "engine");
        await File.WriteAllBytesAsync(upload, program);
        files.Add(upload, build.Hash);
        log.Require(new Command { RequestEngine = request });

        await Eventually.Holds(() => Stock().Names.Contains(Version), "the server has the engine");
        await downloader.StopAsync(CancellationToken.None);
        Assert.That((Stock().Error, voters.Downloads), Is.EqualTo(("", 1)));

        EngineStock Stock() => log.State.View.Fleet.Engine.StockOf("n1");
    }

    private sealed class NoVoters : IPackageSource
    {
        public const string Error = "No voter has the file.";

        public int Downloads { get; private set; }

        public Task<Stream> OpenAsync(string hash, CancellationToken cancellationToken) => throw new OperatorException(Error);

        public Task ResumeAsync(string hash, long size, Stream target, CancellationToken cancellationToken)
        {
            Downloads++;
            throw new OperatorException(Error);
        }
    }
}
