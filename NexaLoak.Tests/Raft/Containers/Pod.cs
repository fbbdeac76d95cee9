using System.Net;
using System.Net.Sockets;
using NexaLoak.Tests.Samples;
using NUnit.Framework;

namespace NexaLoak.Tests.Containers;

/// <summary>A process of the KeyValue sample with its own host name and IP address.</summary>
internal sealed class Pod : IDisposable
{
    private readonly Sandbox _sandbox;
    private readonly ProgramRun _process;
    private readonly string _socket;
    private readonly HttpClient _client;

    /// <param name="sandbox">Its namespaces, which it takes over.</param>
    /// <param name="address">Its IP address.</param>
    /// <param name="environment">Its environment variables.</param>
    /// <param name="socket">A Unix socket for its API, because the test is outside of its network.</param>
    /// <param name="log">Gets its output.</param>
    public Pod(Sandbox sandbox, IPAddress address, Dictionary<string, string> environment, string socket, Action<string> log)
    {
        (_sandbox, Address, _socket) = (sandbox, address, socket);
        string[] command = sandbox.Inside("dotnet", KeyValueSampleTests.Program, $"--urls=http://unix:{socket}");
        _process = ProgramRun.StartTree([.. environment.Select(variable => $"{variable.Key}={variable.Value}"), .. command], log);
        _client = new HttpClient(
            new SocketsHttpHandler
            {
                ConnectCallback = ConnectAsync,
                UseProxy = false,
                AllowAutoRedirect = false,
            }
        )
        {
            BaseAddress = new Uri("http://localhost"),
            Timeout = TimeSpan.FromSeconds(30),
        };
    }

    public IPAddress Address { get; }

    /// <summary>Sends a request. The status is 0 when the process gives no answer.</summary>
    public async Task<(HttpStatusCode Status, string Body)> SendAsync(HttpMethod method, string path)
    {
        try
        {
            using var request = new HttpRequestMessage(method, path);
            using HttpResponseMessage response = await _client.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or ObjectDisposedException)
        {
            return (0, error.Message);
        }
    }

    public Task<(HttpStatusCode Status, string Body)> ProbeAsync(string probe) =>
        SendAsync(HttpMethod.Get, Manifest.Container.Text($"{probe}.httpGet.path"));

    /// <summary>Drops all its packets, as when its machine loses power: peers get neither a FIN nor a RST.</summary>
    public Task UnplugAsync() => ProgramRun.CheckAsync(_sandbox.Inside("ip", "link", "set", "eth0", "down"));

    /// <summary>Sends SIGTERM, and waits for a clean exit.</summary>
    public async Task TerminateAsync() => Assert.That(await _process.TerminateAsync(), Is.Zero);

    public void Dispose()
    {
        _process.Dispose();
        _client.Dispose();
        _sandbox.Dispose();
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(_socket), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
