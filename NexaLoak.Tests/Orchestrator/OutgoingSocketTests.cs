using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Connections to a host with several addresses.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class OutgoingSocketTests : IDisposable
{
    private static readonly IPAddress Working = IPAddress.Parse("127.0.0.1");
    private static readonly IPAddress Silent = IPAddress.Parse("127.0.0.2");
    private static readonly IPAddress Refusing = IPAddress.Parse("127.0.0.3");

    private readonly int _port = Alone.FreePort();
    private readonly TcpListener _working;
    private readonly TcpListener _silent;
    private readonly TcpClient _queued = new();

    public OutgoingSocketTests()
    {
        (_working, _silent) = (new(Working, _port), new(Silent, _port));
        _working.Start();

        // Linux drops the packets for a listener whose queue is full, as a broken route does.
        _silent.Start(backlog: 0);
        _queued.Connect(Silent, _port);
    }

    public void Dispose() => Array.ForEach<IDisposable>([_working, _silent, _queued], socket => socket.Dispose());

    [Test]
    public async Task Silent_and_refusing_addresses_do_not_hide_a_working_one()
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit / 2);
        using Socket socket = await OutgoingSocket.ConnectAsync([Silent, Refusing, Silent, Working], _port, timeout.Token);

        Assert.That(socket.RemoteEndPoint, Is.EqualTo(new IPEndPoint(Working, _port)));
    }

    [Test]
    public async Task The_callers_timeout_ends_the_race()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(400));

        await Assert.CatchAsync<OperationCanceledException>(() => OutgoingSocket.ConnectAsync([Silent, Refusing], _port, timeout.Token));
    }

    [TestCase("127.0.0.3")]
    [TestCase("[::ffff:127.0.0.3]")]
    public async Task A_refusal_stays_a_connection_error(string host)
    {
        using HttpClient http = OutgoingHttp.Create(Eventually.Limit);

        HttpRequestException error = (await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"http://{host}:{_port}/")))!;

        Assert.That(OutgoingHttp.Describe(error), Is.EqualTo("the connection failed"));
        Assert.That((error.InnerException as SocketException)?.SocketErrorCode, Is.EqualTo(SocketError.ConnectionRefused));
    }

    [TestCase("::1 ::2 ::3 10.0.0.1 10.0.0.2", "::1 10.0.0.1 ::2 10.0.0.2 ::3")]
    [TestCase("10.0.0.1 10.0.0.2 ::1", "10.0.0.1 ::1 10.0.0.2")]
    public void The_families_alternate_from_the_resolvers_first_choice(string resolved, string tried) =>
        Assert.That(
            string.Join(' ', OutgoingSocket.Alternate(resolved.Split(' ').Select(text => IPAddress.Parse(text)))),
            Is.EqualTo(tried)
        );

    [Test]
    public void No_HTTP_client_of_the_product_leaves_its_connections_to_the_runtime()
    {
        const string Default = @"new HttpClient\s*(\(\)|\{)|new SocketsHttpHandler\b(?![^;]*(ConnectCallback|socks5:))";
        string root = Path.Combine(Repository.Root, "NexaLoak.Orchestrator");
        string[] sources =
        [
            .. Directory
                .EnumerateFiles(root, "*.cs", SearchOption.AllDirectories)
                .Where(file => !Path.GetRelativePath(root, file).Split('/').Intersect(["Demo", "bin", "obj"]).Any()),
        ];

        Assert.That(sources, Is.Not.Empty);
        Assert.That(sources.Where(file => Regex.IsMatch(File.ReadAllText(file), Default)), Is.Empty);
    }
}
