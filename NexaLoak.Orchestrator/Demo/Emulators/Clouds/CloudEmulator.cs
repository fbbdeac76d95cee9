using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Emulators.Faults;

namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>Stand-ins for the APIs of Hetzner Cloud, DigitalOcean and Vultr on 127.0.0.1, whose servers are real. For demonstrations and tests.</summary>
internal sealed class CloudEmulator : IAsyncDisposable
{
    private const int TokenBytes = 20;
    private const double UsualRetrySeconds = 2;

    private readonly CancellationTokenSource _stopping = new();
    private readonly WebApplication _app;
    private readonly IVendorApi[] _vendors;
    private readonly TimeProvider _time;

    private CloudEmulator(Datacenter datacenter, TimeProvider time)
    {
        Datacenter = datacenter;
        _time = time;
        Addresses = new FloatingAddresses(datacenter, time);
        _vendors = [new HetznerApi(datacenter, Addresses), new DigitalOceanApi(datacenter, Addresses), new VultrApi(datacenter)];
        Faults = new FaultBoard<EmulatedMachine>(() => datacenter.Machines, time);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, EmbeddedHostLifetime>();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(HandleAsync);
    }

    /// <summary>The servers.</summary>
    public Datacenter Datacenter { get; }

    /// <summary>The addresses that are billed apart from servers.</summary>
    public FloatingAddresses Addresses { get; }

    /// <summary>The faults that requests are to meet.</summary>
    public FaultBoard<EmulatedMachine> Faults { get; }

    /// <summary>The token that all of them let in.</summary>
    public string Token { get; } = RandomNumberGenerator.GetHexString(TokenBytes * 2, lowercase: true);

    /// <summary>Where they listen.</summary>
    public Uri Address { get; private set; } = null!;

    /// <summary>The providers, as the document for <c>nexaloak clouds</c> calls them.</summary>
    public IEnumerable<string> Vendors => _vendors.Select(vendor => vendor.Root.Split('/')[1]);

    /// <summary>Starts them.</summary>
    public static async Task<CloudEmulator> StartAsync(Datacenter datacenter, TimeProvider time, CancellationToken cancellationToken)
    {
        var emulator = new CloudEmulator(datacenter, time);
        await emulator._app.StartAsync(cancellationToken);
        emulator.Address = new Uri(emulator._app.Urls.Single());
        return emulator;
    }

    /// <summary>Root of a provider's API: what <c>api</c> is in the document for <c>nexaloak clouds</c>.</summary>
    public Uri ApiOf(string vendor) => new(Address, $"{_vendors.First(one => one.Root.StartsWith($"/{vendor}/", StringComparison.Ordinal)).Root}/");

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _app.DisposeAsync();
        await Datacenter.DisposeAsync();
        _stopping.Dispose();
    }

    private async Task HandleAsync(HttpContext context)
    {
        string path = context.Request.Path.Value ?? "";
        if (Array.Find(_vendors, one => path.StartsWith($"{one.Root}/", StringComparison.Ordinal)) is not { } vendor)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        ActiveFault? fault = Faults.TakeInterruption(context.Request.Method, path);
        if (fault is not null && await fault.BeginAsync(context, "nginx", _time, _stopping.Token) is not null)
        {
            return;
        }

        CloudAnswer answer = await AnswerAsync(context, vendor, fault);
        if (fault is not null && await fault.EndAsync(context, _time, _stopping.Token))
        {
            return;
        }

        context.Response.StatusCode = answer.Status;
        if (answer.Body is not null)
        {
            context.Response.ContentType = "application/json";
            await context.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(answer.Body.ToJsonString()), context.RequestAborted);
        }
    }

    private async Task<CloudAnswer> AnswerAsync(HttpContext context, IVendorApi vendor, ActiveFault? fault)
    {
        if (context.Request.Headers.Authorization != $"Bearer {Token}" || fault?.Rule.Kind == FaultKind.RevokeToken)
        {
            return vendor.Refuse(CloudRefusal.Unauthorized);
        }

        if (fault?.Rule.Kind == FaultKind.RateLimit)
        {
            context.Response.Headers.RetryAfter = (fault.Rule.Seconds ?? UsualRetrySeconds).ToString("0", CultureInfo.InvariantCulture);
            return vendor.Refuse(CloudRefusal.TooMany);
        }

        string path = context.Request.Path.Value!;
        string name = vendor.Root.Split('/')[1];
        ListView<EmulatedMachine> view = Faults.TakeListView(context.Request.Method, path);
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        var request = new CloudRequest(
            context.Request.Method,
            path[(vendor.Root.Length + 1)..].Split('/', StringSplitOptions.RemoveEmptyEntries),
            context.Request.Query,
            body.Length > 0 ? JsonElement.Parse(body.ToArray()) : default,
            [.. (view.Items ?? Datacenter.Machines).Where(machine => machine.Vendor == name)],
            view.MaxPageSize);
        bool isOrder = request.Method == "POST" && request.Segments is ["servers" or "droplets" or "instances"];
        string region = request.Text("location") + request.Text("region");
        return isOrder && Datacenter.SoldOut.Contains($"{name}/{region}") ? vendor.Refuse(CloudRefusal.SoldOut)
            : isOrder && Datacenter.Machines.Count(machine => machine.Vendor == name) >= Datacenter.Quota ? vendor.Refuse(CloudRefusal.Quota)
            : vendor.Handle(request);
    }
}
