using System.Net;
using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Who gets in where commands change something.</summary>
[Platform("Linux")]
[UnsupportedOSPlatform("windows")]
[Parallelizable]
[Slow]
public sealed class OperatorSocketTests
{
    // Prints how much of an answer came.
    private const string Ask = """
        import socket, sys
        s = socket.socket(socket.AF_UNIX)
        try:
            s.connect(sys.argv[1])
            s.sendall(b"GET /operator/v1/dns/found HTTP/1.1\r\nHost: operator\r\n\r\n")
            print(len(s.recv(100)))
        except ConnectionError:
            print(0)
        """;

    [Test]
    [Long]
    public async Task Only_root_and_the_nodes_own_user_get_in()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        using ProgramRun run = files.Serve();
        await files.WaitForLeaderAsync();
        string socket = OperatorSocket.PathIn(files.Data);
        using var client = new OperatorClient(files.Data);
        Assert.That(await client.GetAsync("dns/found", CancellationToken.None), Is.Not.Empty);
        Assert.That(File.GetUnixFileMode(socket), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));

        using var http = new HttpClient { BaseAddress = files.Api };
        using HttpResponseMessage outside = await http.GetAsync(new Uri("operator/v1/dns/found", UriKind.Relative));
        Assert.That(outside.StatusCode, Is.EqualTo(HttpStatusCode.NotFound), "over TCP the routes are not there");

        Prerequisites.Root();
        Prerequisites.Program("/usr/bin/setpriv");
        Prerequisites.Program("/usr/bin/python3");

        // Even where the files let him through.
        for (string? path = socket; path is not null && path != "/tmp"; path = Path.GetDirectoryName(path))
        {
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) | UnixFileMode.OtherExecute | UnixFileMode.OtherWrite | UnixFileMode.OtherRead);
        }

        Assert.That(int.Parse(await ProgramRun.CheckAsync("/usr/bin/python3", "-c", Ask, socket)), Is.Positive);
        Assert.That(
            await ProgramRun.CheckAsync("/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "/usr/bin/python3", "-c", Ask, socket), Is.EqualTo("0\n"));
    }
}
