using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text;
using NexaLoak.Benchmarks.Phones.Network;
using NUnit.Framework;
using NUnit.Framework.Interfaces;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A closed network of Debian servers, with DNS, a certificate authority, emulated providers and a web site.</summary>
internal sealed class World : IAsyncDisposable
{
    public const string Domain = "vpn.example.com";

    /// <summary>The world's working directory, which only its own processes can see.</summary>
    public const string Files = "/run/world";

    private const int CannotBoot = 77;

    // Proxies and NEXALOAK_* variables of the host must not reach the world.
    private static readonly string[] CleanEnvironment =
        ["env", "-i", $"PATH=/usr/sbin:/usr/bin:/sbin:/bin:{Environment.GetEnvironmentVariable("PATH")}", $"HOME={Files}"];

    private readonly ConcurrentDictionary<string, Lazy<Task<Server>>> _servers = new();
    private readonly string _name = TestContext.CurrentContext.Test.ClassName!.Split('.')[^1];
    private readonly Stopwatch _age = Stopwatch.StartNew();
    private readonly ProgramRun _process;
    private readonly Dictionary<string, string> _images = [];

    private World(string image, string package) => _process = ProgramRun.StartTree([.. CleanEnvironment, Script("world"), image, package]);

    public static string Script(string name) => Path.Combine(Repository.Root, "NexaLoak.Tests", "Acceptance", "Scripts", name);

    /// <summary>Starts a world without servers, or skips the test if this machine cannot boot containers.</summary>
    /// <param name="debian13">The machines that get Debian 13 instead of Debian 12.</param>
    public static async Task<World> StartAsync(params string[] debian13)
    {
        ProgramResult probe = await ProgramRun.RunCommandAsync([Script("probe")]);
        Prerequisites.Require(probe.ExitCode != CannotBoot, "containers", probe.Text);

        probe.Require("checking whether containers can boot");
        string package = Prerequisites.Package();

        Assert.That(package, Does.Exist, "NEXALOAK_PACKAGE must be the absolute path of a Debian package");
        string newer = debian13.Length > 0 ? await ImageAsync("13") : "";
        var world = new World(await ImageAsync("12"), Path.GetFullPath(package));
        Array.ForEach(debian13, machine => world._images[machine] = newer);
        ProgramRun process = world._process;
        await Eventually.Holds(() => process.HasExited || process.Text.Length > 0, "the world starts", 2 * Eventually.Limit);
        if (process.HasExited)
        {
            using (process)
            {
                Assert.Fail($"The world did not start: {await process.FinishAsync()}");
            }
        }

        return world;
    }

    /// <summary>The machine <c>workstation</c> or <c>nK</c>. The first call boots it with an empty disk.</summary>
    public Task<Server> ServerAsync(string name) => _servers.GetOrAdd(name, new Lazy<Task<Server>>(async () =>
    {
        var server = new Server(this, name, AddressOf(name), _images.GetValueOrDefault(name, ""));
        await server.WipeAsync();
        return server;
    })).Value;

    /// <summary>Carries out a procedure of the manual without delays or retries, and returns what its commands printed.</summary>
    public async Task<string> FollowAsync(string page, string procedure, params (string Placeholder, string Value)[] replacements)
    {
        ManualStep[] steps = Manual.Procedure(page, procedure, replacements);
        await Task.WhenAll(steps.SelectMany(step => step.Machines).Select(ServerAsync));
        var printed = new StringBuilder();
        foreach (ManualStep step in steps)
        {
            foreach (string machine in step.Machines)
            {
                Server server = await ServerAsync(machine);
                Report($"{page} on {machine}: {step.File ?? step.Text.Split('\n')[0]}");
                if (step.File is null)
                {
                    printed.Append(await server.RunAsync($"set -o pipefail\n{step.Text}"));
                }
                else
                {
                    await server.WriteAsync(step.File, step.Text);
                }
            }
        }

        return printed.ToString();
    }

    /// <summary>The addresses that the world's resolver, which caches nothing, returns for a name, sorted.</summary>
    public async Task<string[]> ResolveAsync(string name = Domain, string type = "A")
    {
        string answer = await RunAsync("dig", "+short", "@203.0.113.254", name, type);
        return [.. answer.Split('\n').Where(line => IPAddress.TryParse(line, out _)).Order(StringComparer.Ordinal)];
    }

    /// <summary>Waits until the domain has the addresses of exactly these machines.</summary>
    public Task WaitForDnsAsync(params string[] machines)
    {
        string expected = string.Join(' ', machines.Select(CurrentAddressOf).Order(StringComparer.Ordinal));
        return Eventually.UntilAsync(async () => string.Join(' ', await ResolveAsync()), found => found == expected, $"DNS has {expected}");
    }

    /// <summary>Waits until the domain has exactly these IPv6 addresses, which are sorted.</summary>
    public Task WaitForIpv6Async(params string[] expected) => Eventually.UntilAsync(
        () => ResolveAsync(type: "AAAA"), found => found.SequenceEqual(expected), $"DNS has {string.Join(", ", expected)}");

    /// <summary>Lets the gateway route between the servers and phones. Call it once. The world has no DoH, so only Xray works.</summary>
    public async Task<Carrier> AddCarrierAsync()
    {
        var gateway = new NetworkNamespace(int.Parse(_process.Text, CultureInfo.InvariantCulture));
        await gateway.RunAsync("sysctl -qw net.ipv4.ip_forward=1");
        return new Carrier(gateway, _ => "203.0.113.254", await RunAsync("cat", $"{Files}/ca.crt"), () => "http://site.test/");
    }

    /// <summary>Starts a program of the host on the world's network, outside all servers.</summary>
    public ProgramRun Start(params string[] command) => ProgramRun.StartTree(Enter(command));

    /// <summary>Runs a program of the host on the world's network, outside all servers.</summary>
    public Task<ProgramResult> TryAsync(string[] command, byte[]? input = null) => ProgramRun.RunCommandAsync(Enter(command), input);

    /// <summary>Like <see cref="TryAsync"/>, but returns the standard output and fails the test on a non-zero exit code.</summary>
    public async Task<string> RunAsync(params string[] command) => (await TryAsync(command)).Require(string.Join(' ', command));

    /// <summary>Prints a line of progress at once. At its default verbosity the runner shows only the error stream.</summary>
    public void Report(string text) => TestContext.Error.WriteLine($"{_name} {_age.Elapsed:m\\:ss} {text}");

    public async ValueTask DisposeAsync()
    {
        using (_process)
        {
            TestContext.ResultAdapter result = TestContext.CurrentContext.Result;
            if (!_process.HasExited && (result.Outcome.Status == TestStatus.Failed || result.Assertions.Any()))
            {
                ProgramResult logs = await TryAsync([Script("logs")]);
                Report($"failed. The logs end with:\n{logs.AllText}");
            }

            (await _process.FinishAsync()).Require("removing the world");
        }
    }

    private static async Task<string> ImageAsync(string release) =>
        (await ProgramRun.RunCommandAsync([Script("image"), release], limit: TimeSpan.FromMinutes(15)))
            .Require($"creating the Debian {release} image").Trim();

    private static string AddressOf(string machine) => $"203.0.113.{(machine == "workstation" ? "100" : machine[1..])}";

    private string CurrentAddressOf(string machine) =>
        _servers.GetValueOrDefault(machine)?.Value is { IsCompletedSuccessfully: true } booted ? booted.Result.Address : AddressOf(machine);

    private string[] Enter(string[] command)
    {
        Assert.That(_process.HasExited, Is.False, $"The world has ended with {_process.Status}: {_process.ErrorText}");
        return [.. CleanEnvironment, "nsenter", "--target", _process.Text.Trim(), "--pid", "--mount", "--net", .. command];
    }
}
