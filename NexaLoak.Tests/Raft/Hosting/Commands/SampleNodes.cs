using System.Net;
using System.Text.RegularExpressions;
using NexaLoak.Tests.Samples;
using NUnit.Framework;

namespace NexaLoak.Tests.Hosting.Commands;

/// <summary>The processes of a sample's cluster, started and run as an operator would.</summary>
internal sealed partial class SampleNodes(string sample, int size) : IDisposable
{
    private readonly TempDirectory _root = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Dictionary<int, ProgramRun> _running = [];

    public IPEndPoint[] RaftPorts { get; } = [.. Enumerable.Range(0, size).Select(static _ => LoopbackPort.Reserve())];

    public IPEndPoint[] ApiPorts { get; } = [.. Enumerable.Range(0, size).Select(static _ => LoopbackPort.Reserve())];

    /// <summary>The setting that an inspection recommends.</summary>
    public static string RecoverySettingIn(string inspection) => RecoverySetting().Matches(inspection).Single().Value;

    /// <summary>Requires exit code 1, the reason on the standard error, and no stack trace anywhere.</summary>
    public static void AssertRefused(ProgramResult result, string reason)
    {
        Assert.That(result.ExitCode, Is.EqualTo(1), result.AllText);
        Assert.That(result.ErrorText, Does.Contain(reason));
        Assert.That(result.AllText, Does.Not.Contain("   at ").And.Not.Contain("Exception").And.Not.Contain("Application started"));
    }

    /// <summary>Runs a sample without the settings of a node.</summary>
    public Task<ProgramResult> RunAloneAsync(string program, params string[] settings) => RunAsync([.. Program(program), .. settings]);

    public Task<ProgramResult> RunWithHeapLimitAsync(string program, int bytes, string setting) =>
        RunAsync([.. Program(program, $"DOTNET_GCHeapHardLimit={bytes:x}"), setting]);

    public string PathOf(string name) => Path.Combine(_root.Path, name);

    public string OutputOf(int node) => _running[node].Text;

    public void Start(int node, params string[] settings) => _running.Add(node, ProgramRun.StartTree(Command(node, settings)));

    public Task<ProgramResult> RunAsync(int node, params string[] settings) => RunAsync(Command(node, settings));

    public async Task StopAsync(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            _running.Remove(node, out ProgramRun? process);
            using (process)
            {
                await process!.TerminateAsync();
            }
        }
    }

    /// <summary>Waits until the node answers a request with success.</summary>
    public async Task<byte[]> CallAsync(int node, string method, string path, string? body = null)
    {
        byte[] answer = [];
        await Eventually.RepeatAsync(
            async () =>
            {
                Assert.That(_running[node].HasExited, Is.False, () => _running[node].Text + _running[node].ErrorText);
                if (!OutputOf(node).Contains("Application started", StringComparison.Ordinal))
                {
                    return false;
                }

                using var request = new HttpRequestMessage(new HttpMethod(method), $"http://{ApiPorts[node - 1]}/{path}");
                request.Headers.Authorization = new("Bearer", SampleProcess.AdminToken);
                request.Content = body is null ? null : new StringContent(body);
                using HttpResponseMessage response = await _http.SendAsync(request);
                answer = await response.Content.ReadAsByteArrayAsync();
                return response.IsSuccessStatusCode;
            },
            $"node {node} answers {method} {path}"
        );
        return answer;
    }

    public async Task<string> BackUpAsync(int node)
    {
        await File.WriteAllBytesAsync(PathOf("backup"), await CallAsync(node, "GET", "raft/backup"));
        return PathOf("backup");
    }

    public void Dispose()
    {
        _running.Values.ToList().ForEach(static process => process.Dispose());
        _http.Dispose();
        _root.Dispose();
    }

    [GeneratedRegex(@"--Raft:Recover=\S+")]
    private static partial Regex RecoverySetting();

    private static Task<ProgramResult> RunAsync(string[] command) => ProgramRun.RunCommandAsync(command);

    private string[] Program(string name, params string[] variables) =>
        [
            "-C",
            _root.Path,
            .. variables,
            "dotnet",
            Path.Combine(Repository.Root, "docs", "samples", name, "bin", Repository.Configuration, "net11.0", $"{name}.dll"),
        ];

    private string[] Command(int node, string[] settings) =>
        [
            .. Program(sample),
            $"--urls=http://{ApiPorts[node - 1]}",
            $"--Data={PathOf($"{node}")}",
            "--Raft:ClusterId=sample",
            $"--Raft:NodeId={node}",
            "--Raft:Transport:AllowPlaintextOnLoopback=true",
            $"--Raft:AdminToken={SampleProcess.AdminToken}",
            .. RaftPorts.Select(static (address, i) => $"--Raft:Peers:{i + 1}=http://{address}"),
            .. settings,
        ];
}
