using System.Net;
using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

/// <summary>One process of a sample on loopback.</summary>
internal sealed class SampleProcess : IDisposable
{
    public const string AdminToken = "the-token-of-the-samples";

    private readonly ProgramRun _process;

    /// <summary>Starts a node that founds its cluster.</summary>
    /// <param name="program">Path of the sample.</param>
    /// <param name="node">Id of its node.</param>
    /// <param name="raft">Where all the nodes of the cluster listen, in the order of their ids.</param>
    /// <param name="api">Where it takes requests.</param>
    /// <param name="data">Its data folder.</param>
    /// <param name="wrapper">A command line that runs it, if it is not to be run directly.</param>
    public SampleProcess(string program, int node, IReadOnlyList<IPEndPoint> raft, IPEndPoint api, string data, params IReadOnlyList<string> wrapper)
        : this(program, node, raft.Select((address, i) => $"--Raft:Peers:{i + 1}=http://{address}"), api, data, wrapper)
    {
    }

    /// <summary>Starts a node that waits for a cluster which adds it.</summary>
    /// <param name="program">Path of the sample.</param>
    /// <param name="node">Id of its node.</param>
    /// <param name="raft">Where it listens for others.</param>
    /// <param name="api">Where it takes requests.</param>
    /// <param name="data">Its data folder.</param>
    public SampleProcess(string program, int node, IPEndPoint raft, IPEndPoint api, string data)
        : this(program, node, ["--Raft:Join=true", $"--Raft:Peers:{node}=http://{raft}"], api, data, [])
    {
    }

    /// <summary>Starts a node with the given arguments, which name its peers and may override other settings.</summary>
    public SampleProcess(string program, int node, IEnumerable<string> members, IPEndPoint api, string data, IReadOnlyList<string> wrapper)
    {
        ApiAddress = new Uri($"http://{api}");
        string host = program.EndsWith(".exe", StringComparison.Ordinal) ? "wine" : "dotnet";
        string[] words =
        [
            .. wrapper, host, program, $"--urls={ApiAddress}", $"--Data={data}",

            // Requests would fill the log, and an ending process does not wait long for it.
            "--Logging:LogLevel:Microsoft.AspNetCore=Warning", "--Raft:ClusterId=sample", $"--Raft:NodeId={node}", "--Raft:Snapshots:Entries=1",
            "--Raft:Transport:AllowPlaintextOnLoopback=true", $"--Raft:Transport:Advertise={ApiAddress}", $"--Raft:AdminToken={AdminToken}",
            .. members,
        ];
        _process = ProgramRun.StartTree(["-C", data, .. words], line => TestContext.Progress.WriteLine($"{node}: {line}"));
    }

    public Uri ApiAddress { get; }

    public int Id => _process.Pid;

    /// <summary>What it printed so far; all of it after <see cref="WaitForFailure"/>.</summary>
    public string Output => _process.Text + _process.ErrorText;

    /// <summary>Waits until it gives up by itself, with a code that tells a supervisor so.</summary>
    public void WaitForFailure() => Assert.That(_process.WaitAsync().GetAwaiter().GetResult().ExitCode, Is.Not.Zero);

    /// <summary>Sends SIGTERM, and returns the exit code.</summary>
    public Task<int> StopAsync() => _process.TerminateAsync();

    /// <summary>Kills it, and the sample with what runs it.</summary>
    public void Kill() => _process.Kill();

    public void Dispose() => _process.Dispose();
}
