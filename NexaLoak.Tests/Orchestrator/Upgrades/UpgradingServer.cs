using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Tests.Orchestrator.State;

namespace NexaLoak.Tests.Orchestrator.Upgrades;

/// <summary>A server's trial of a package, with the installer's files in memory.</summary>
internal sealed class UpgradingServer : IInstallFiles, IDisposable
{
    private readonly Dictionary<string, string> _files = [];

    public UpgradingServer(FakeLog log, int id, TimeProvider time)
    {
        Raft = new FakeRaft(log, (ulong)id);
        Raft.Alter(status => status with { IsReady = true });
        Folder = new InstallFolder(this);
        Trial = new PackageTrial(Folder, Raft, log.State, time, NullLogger<PackageTrial>.Instance);
    }

    public FakeRaft Raft { get; }

    public InstallFolder Folder { get; }

    public PackageTrial Trial { get; }

    public bool RollsBack => Read("request") == "roll-back";

    /// <summary>Leaves the files as an installer does that waits for no verdict.</summary>
    public void Install(string hash, string rollout) => (_files["asked"], _files["installed"], _files["outcome"]) = (rollout, hash, "ok");

    public string Read(string name) => _files.GetValueOrDefault(name, "");

    public void Write(string name, string text) => _files[name] = text;

    public void Delete(string name) => _files.Remove(name);

    public void Copy(string source, string name) => _files[name] = source;

    public void Dispose() => Trial.Dispose();
}
