using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Emulators.Faults;

namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>Stand-ins for the APIs of Hetzner Cloud, DigitalOcean and Vultr on 127.0.0.1, whose servers are real. For demonstrations and tests.</summary>
internal sealed class CloudEmulator : IAsyncDisposable
{
    private const double UsualRetrySeconds = 2;

    private readonly CancellationTokenSource _stopping = new();
    private readonly WebApplication _app;
    private readonly IVendorApi[] _vendors;
    private readonly TimeProvider _time;

    private CloudEmulator(Datacenter datacenter, TimeProvider time)
    {
        Datacenter = datacenter;
        _time = time;
        Token = Tokens.Issue(new TokenRights());
        Actions = new CloudActions(time);
        Addresses = new FloatingAddresses(datacenter, Actions, time);
        _vendors =
        [
            new HetznerApi(datacenter, Addresses, Actions, time),
            new DigitalOceanApi(datacenter, Addresses, Actions, time),
            new VultrApi(datacenter, time),
        ];
        Faults = new FaultBoard<EmulatedMachine>(() => datacenter.Machines, time);
        _app = EmbeddedHostLifetime.Build(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app.Run(HandleAsync);
    }

    /// <summary>The servers.</summary>
    public Datacenter Datacenter { get; }

    /// <summary>The addresses that are billed apart from servers.</summary>
    public FloatingAddresses Addresses { get; }

    /// <summary>The faults that requests are to meet.</summary>
    public FaultBoard<EmulatedMachine> Faults { get; }

    /// <summary>The token that all of them let in.</summary>
    public string Token { get; }

    /// <summary>Issues, restricts and revokes tokens.</summary>
    public CloudTokens Tokens { get; } = new();

    /// <summary>The asynchronous actions.</summary>
    public CloudActions Actions { get; }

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
    public Uri ApiOf(string vendor) => new(Address, $"{Find(vendor).Root}/");

    /// <summary>A provider's limit on requests.</summary>
    public RateLimit RateLimitOf(string vendor) => Find(vendor).RateLimit;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _app.DisposeAsync();
        await Datacenter.DisposeAsync();
        _stopping.Dispose();
    }

    private IVendorApi Find(string vendor) => _vendors.First(one => one.Root.StartsWith($"/{vendor}/", StringComparison.Ordinal));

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
        if (fault?.Rule.Kind == FaultKind.RevokeToken)
        {
            return vendor.Refuse(CloudRefusal.Unauthorized);
        }

        if (fault?.Rule.Kind == FaultKind.RateLimit)
        {
            context.Response.Headers.RetryAfter = (fault.Rule.Seconds ?? UsualRetrySeconds).ToString("0", CultureInfo.InvariantCulture);
            return vendor.Refuse(CloudRefusal.TooMany);
        }

        if (!vendor.RateLimit.TryTake(context.Response.Headers))
        {
            return vendor.Refuse(CloudRefusal.TooMany);
        }

        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        if (Parse(body.ToArray()) is not { } json)
        {
            return vendor.Refuse(CloudRefusal.Malformed);
        }

        string path = context.Request.Path.Value!;
        string name = vendor.Root.Split('/')[1];
        ListView<EmulatedMachine> view = Faults.TakeListView(context.Request.Method, path);
        var request = new CloudRequest(
            context.Request.Method,
            path[(vendor.Root.Length + 1)..].Split('/', StringSplitOptions.RemoveEmptyEntries),
            context.Request.Query,
            json,
            [.. (view.Items ?? Datacenter.Machines).Where(machine => machine.Vendor == name)],
            view.MaxPageSize)
        {
            Rights = Tokens.Authenticate(context.Request.Headers.Authorization.ToString()),
        };
        return vendor.Authorize(request) ?? vendor.Handle(request);
    }

    private static JsonElement? Parse(byte[] body)
    {
        try
        {
            return JsonElement.Parse(body.Length > 0 ? body : "{}"u8) is { ValueKind: JsonValueKind.Object } json ? json : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
