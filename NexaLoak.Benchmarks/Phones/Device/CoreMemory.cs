using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>A core's heap and stacks by Go's own count. Resident memory on Linux would hide unfilled buffers, which count on iOS.</summary>
internal static partial class CoreMemory
{
    /// <summary>The garbage collector's setting in libXray on iOS.</summary>
    public static readonly string[] Variables = ["GOGC=10"];

    private const string Endpoint = ClashTunnel.Controller;
    private const int Connections = 100;
    private const int AtOnce = 10;
    private const int ResponseBytes = 30_000;

    /// <summary>Inserts the option that makes a core serve Go's statistics.</summary>
    public static string AddEndpoint(App app, string config)
    {
        // It is read as YAML, which refuses the escapes that .NET writes for a flag.
        if (app == App.Mihomo)
        {
            return config.Insert(config.LastIndexOf('}'), """, "log-level": "debug" """);
        }

        JsonNode root = JsonNode.Parse(config)!;
        (JsonNode parent, string key) = app == App.SingBox ? (root["experimental"] ??= new JsonObject(), "debug") : (root, "metrics");
        parent[key] = new JsonObject { ["listen"] = Endpoint };
        return root.ToJsonString();
    }

    /// <summary>Opens 200 HTTPS connections with a response on each, keeps half of them open, and returns the peak in MiB.</summary>
    public static async Task<double> PeakMebibytesAsync(PhoneOptions options)
    {
        await using Phone phone = await Phone.StartAsync(options with { MeasuresMemory = true });
        string[] parallel =
            "--http1.1 --parallel --parallel-immediate --no-buffer --no-progress-meter --retry 5 --retry-all-errors".Split();
        string urls = $"https://{Names.Ipv4Site}/bytes/{ResponseBytes}?[1-{AtOnce}]";
        double peak = 0;
        for (int open = AtOnce; open <= Connections; open += AtOnce)
        {
            await phone.Host.StartAsync("curl", [.. phone.Curl, .. parallel, "--output", $"held-{open}-#1", $"{urls}&hold"]);
            (await phone.RequestAsync(seconds: 20, [.. parallel, "--output", "closed-#1", urls])).Require();
            await phone.Host.UntilAsync(() => Task.FromResult(CountOpen(phone)), count => count == open, $"{open} connections are open");
            peak = Math.Max(peak, await ReadAsync(phone));
        }

        return peak;
    }

    private static int CountOpen(Phone phone) =>
        new DirectoryInfo(phone.Host.PathOf("")).GetFiles("held-*").Count(file => file.Length == ResponseBytes);

    private static async Task<double> ReadAsync(Phone phone)
    {
        string path = phone.Options.App.Core == "xray" ? "vars" : "pprof/heap?debug=1";
        string statistics = (await phone.Host.RunAsync("curl", "-fsS", $"http://{Endpoint}/debug/{path}")).Require();
        Match match = HeapAndStacks().Match(statistics);
        return (Bytes("heap") + Bytes("stacks")) / (1 << 20);

        double Bytes(string name) => double.Parse(match.Groups[name].ValueSpan, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"HeapInuse\W+(?<heap>\d+).*?Stack(?:Inuse)?\W+(?<stacks>\d+)", RegexOptions.Singleline)]
    private static partial Regex HeapAndStacks();
}
