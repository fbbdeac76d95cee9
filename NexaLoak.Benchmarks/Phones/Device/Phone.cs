using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>A device behind a line of its own, on which a real core runs the first profile that its app has fetched.</summary>
internal sealed class Phone : IAsyncDisposable
{
    // Below the range from which the kernel picks.
    private int _lastSourcePort = 20_000;

    private Phone(PhoneOptions options, VirtualHost host)
    {
        (Options, Host) = (options, host);
        Line = NewLine();
    }

    public PhoneOptions Options { get; }

    public VirtualHost Host { get; }

    public Line Line { get; private set; }

    /// <summary>The profile's SOCKS port; <c>null</c> if traffic goes through its TUN device.</summary>
    public int? ProxyPort { get; private set; }

    /// <summary>The command that makes requests through the tunnel.</summary>
    public string[] Curl => ["curl", "-fsS", "--proxy", ProxyPort is { } port ? $"socks5h://127.0.0.1:{port}" : ""];

    /// <summary>Fetches the profile, starts the core, and waits until a page loads.</summary>
    public static async Task<Phone> StartAsync(PhoneOptions options)
    {
        var phone = new Phone(options, await VirtualHost.CreateAsync(options.Carrier.Resolver(options.Versions), options.Carrier.Trusted));
        try
        {
            await phone.Line.OpenAsync();
            await phone.StartCoreAsync();
            await phone.LoadPageAsync();
            return phone;
        }
        catch
        {
            await phone.DisposeAsync();
            throw;
        }
    }

    public Task<CommandResult> RequestAsync(int seconds, params string[] arguments) =>
        Host.RunAsync([.. Curl, "--max-time", $"{seconds}", .. arguments]);

    /// <summary>Requests a small page on a new connection. The output is the address that the site saw.</summary>
    public Task<CommandResult> RequestPageAsync(int seconds) => RequestFromNewPortAsync(seconds, Options.Carrier.NextPage());

    /// <summary>Requests 100 kB on a new connection.</summary>
    public Task<CommandResult> RequestLargePageAsync(int seconds) =>
        RequestFromNewPortAsync(seconds, "--output", "/dev/null", $"https://{Names.Ipv4Site}/bytes/100000");

    /// <summary>Waits until a page loads, and returns the address that the site saw.</summary>
    public async Task<string> LoadPageAsync() =>
        (await Host.SucceedsAsync(() => RequestPageAsync(seconds: 10), $"{Options.App} loads a page")).Trim();

    /// <summary>Requests the subscription, through the tunnel once the core runs.</summary>
    public Task<CommandResult> FetchAsync() =>
        RequestFromNewPortAsync(
            seconds: 20,
            "--compressed",
            "--user-agent",
            Options.App.UserAgent,
            Options.Subscription.AbsoluteUri + Options.App.UrlSuffix
        );

    /// <summary>Stops the core, updates the subscription without the tunnel, and runs the new profile, which it returns.</summary>
    public async Task<string> UpdateAsync()
    {
        await StopCoreAsync();
        return await StartCoreAsync();
    }

    public async Task StopCoreAsync()
    {
        (
            await Host.RunAsync("sh", "-c", $"pkill -x {Options.App.Core}; while pgrep -r R,S,D -x {Options.App.Core}; do sleep 0.1; done")
        ).Require();
        ProxyPort = null;
    }

    /// <summary>Replaces its interface with one at another address. The core keeps running.</summary>
    public async Task ChangeNetworkAsync()
    {
        await Line.DisposeAsync();
        Line = NewLine();
        await Line.OpenAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        await Line.DisposeAsync();
    }

    // The TUN devices of sing-box and mihomo tell connections apart by their source alone. If the kernel picks a recent port again for
    // another site, the request hangs inside the phone, whatever the profile says. Each IP version needs a port.
    private Task<CommandResult> RequestFromNewPortAsync(int seconds, params string[] arguments)
    {
        int last = Interlocked.Add(ref _lastSourcePort, 2);
        return RequestAsync(seconds, ["--local-port", $"{last - 1}-{last}", .. arguments]);
    }

    private Line NewLine() => new(Options.Carrier.Router, Host.Network, Options.Carrier.NextSubnet(Options.Versions), Options.Quality);

    private async Task<string> StartCoreAsync()
    {
        App app = Options.App;
        string served = await Host.SucceedsAsync(FetchAsync, "the subscription opens");
        string config = app.Choose(Options.Location is { } location ? ChosenLocation.In(served, location) : served);
        ProxyPort = Options.MeasuresMemory
            ? await app.StartAsync(Host, CoreMemory.AddEndpoint(app, config), CoreMemory.Variables)
            : await app.StartAsync(Host, config, variables: []);
        return served;
    }
}
