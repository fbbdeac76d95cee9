using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>A headless Chromium with one page, driven over its DevTools protocol.</summary>
internal sealed class Browser : IAsyncDisposable
{
    private static readonly string[] Names = ["chromium", "chromium-browser", "google-chrome"];

    private readonly ProgramRun _process;
    private readonly string _profile;
    private readonly ClientWebSocket _socket = new();
    private readonly List<string> _requests = [];
    private readonly HashSet<string?> _networkErrors = [];
    private readonly HashSet<string?> _closedTabs = [];
    private string? _session;
    private string? _tab;
    private int _calls;

    private Browser(ProgramRun process, string profile) => (_process, _profile) = (process, profile);

    /// <summary>Every address that the page has asked for.</summary>
    public IReadOnlyList<string> Requests => _requests;

    /// <summary>Starts a browser; ignores the test where none is installed.</summary>
    public static async Task<Browser> StartAsync(params string[] options)
    {
        string? program = Names.Select(Prerequisites.Find).FirstOrDefault(path => path is not null);
        Prerequisites.Require(program is not null, "chromium");

        string profile = Directory.CreateTempSubdirectory("nexaloak-browser-").FullName;
        string[] root = Environment.IsPrivilegedProcess ? ["--no-sandbox"] : [];
        ProgramRun run = ProgramRun.StartTree([
            program,
            "--headless", "--hide-scrollbars", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
            "--host-resolver-rules=MAP *.example.com 127.0.0.1", "--accept-lang=en",
            "--disable-component-update", "--disable-sync", "--remote-debugging-port=0", $"--user-data-dir={profile}",
            .. root, .. options, "about:blank"]);
        var browser = new Browser(run, profile);
        try
        {
            await browser.ConnectAsync();
        }
        catch
        {
            await browser.DisposeAsync();
            throw;
        }

        return browser;
    }

    /// <summary>Opens an address.</summary>
    public async Task OpenAsync(Uri address)
    {
        await PaintAsync(width: 1280, isDark: false);
        await CallAsync("Page.navigate", new JsonObject { ["url"] = address.ToString() });
    }

    /// <summary>Lets the page be as wide as given, by day or by night.</summary>
    public async Task PaintAsync(int width, bool isDark, int height = 600)
    {
        const int PhoneWidth = 600;
        await CallAsync("Emulation.setDeviceMetricsOverride", new JsonObject
        {
            ["width"] = width, ["height"] = height, ["deviceScaleFactor"] = 1, ["mobile"] = width < PhoneWidth,
        });
        await CallAsync("Emulation.setEmulatedMedia", new JsonObject
        {
            ["features"] = new JsonArray(new JsonObject { ["name"] = "prefers-color-scheme", ["value"] = isDark ? "dark" : "light" }),
        });
    }

    /// <summary>Runs JavaScript in the page, and returns what it gives.</summary>
    public async Task<JsonElement> EvaluateAsync(string script)
    {
        JsonElement answer = await CallAsync("Runtime.evaluate", new JsonObject { ["expression"] = script, ["returnByValue"] = true, ["awaitPromise"] = true });
        Assert.That(answer.TryGetProperty("exceptionDetails", out JsonElement error), Is.False, $"{script}: {error}");
        return answer.GetProperty("result").TryGetProperty("value", out JsonElement value) ? value : default;
    }

    /// <summary>The text of the page's body, as people see it.</summary>
    public async Task<string> TextAsync() => (await EvaluateAsync("document.body?.innerText ?? ''")).GetString()!;

    /// <summary>Waits until the page shows a text.</summary>
    public Task ShowsAsync(string text) =>
        Eventually.ReadsAsync(
            async () => new { Text = await TextAsync(), NetworkErrors = string.Join(", ", _networkErrors) },
            page => page.Text.Contains(text, StringComparison.Ordinal),
            $"the page shows '{text}'");

    /// <summary>Takes a picture of the window, or of the whole page.</summary>
    public async Task<byte[]> PhotographAsync(bool isWhole = false)
    {
        JsonElement answer = await CallAsync("Page.captureScreenshot", new JsonObject { ["captureBeyondViewport"] = isWhole });
        return answer.GetProperty("data").GetBytesFromBase64();
    }

    public async ValueTask DisposeAsync()
    {
        _socket.Dispose();
        _process.Dispose();

        // Helpers of the browser may still write there for a moment.
        await Eventually.Holds(TryDeleteProfile, "the browser's files are gone");
    }

    private bool TryDeleteProfile()
    {
        try
        {
            Directory.Delete(_profile, recursive: true);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task ConnectAsync()
    {
        // The browser writes its port and the path of its socket there, one a line.
        string announcement = Path.Combine(_profile, "DevToolsActivePort");
        string[] lines = [];
        await Eventually.Holds(
            () =>
            {
                Assert.That(_process.HasExited, Is.False, $"the browser ended at its start, with {_process.Status}");
                lines = File.Exists(announcement) ? File.ReadAllLines(announcement) : [];
                return lines.Length == 2;
            },
            "the browser listens");
        await _socket.ConnectAsync(new Uri($"ws://127.0.0.1:{lines[0]}{lines[1]}"), CancellationToken.None);
        await OpenTabAsync();
    }

    /// <summary>Opens an empty tab, to which all further calls go.</summary>
    public async Task OpenTabAsync()
    {
        _session = null;
        JsonElement target = await CallAsync("Target.createTarget", new JsonObject { ["url"] = "about:blank" });
        _tab = target.GetProperty("targetId").GetString();
        JsonElement session = await CallAsync("Target.attachToTarget", new JsonObject { ["targetId"] = _tab, ["flatten"] = true });
        _session = session.GetProperty("sessionId").GetString();
        await CallAsync("Network.enable");
        await CallAsync("Page.enable");
    }

    /// <summary>Closes the other tabs, whose pages would go on drawing and polling.</summary>
    public async Task CloseOtherTabsAsync()
    {
        foreach (JsonElement target in (await CallAsync("Target.getTargets")).GetProperty("targetInfos").EnumerateArray())
        {
            string? id = target.GetProperty("targetId").GetString();
            if (target.GetProperty("type").GetString() == "page" && id != _tab && _closedTabs.Add(id))
            {
                await CallAsync("Target.closeTarget", new JsonObject { ["targetId"] = id });
            }
        }
    }

    /// <summary>Waits until the page has loaded again. A script that runs during a reload would fail.</summary>
    public async Task WaitForLoadAsync()
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        JsonElement message;
        do
        {
            message = await ReceiveAsync(timeout.Token);
        }
        while (!message.TryGetProperty("method", out JsonElement happened) || happened.GetString() != "Page.loadEventFired");
    }

    /// <summary>Calls a DevTools method, one at a time. Events that come in between are kept when they matter.</summary>
    public async Task<JsonElement> CallAsync(string method, JsonObject? parameters = null)
    {
        using var patience = new CancellationTokenSource(Eventually.Limit);
        int id = ++_calls;
        var call = new JsonObject { ["id"] = id, ["method"] = method, ["params"] = parameters ?? [] };
        if (_session is not null)
        {
            call["sessionId"] = _session;
        }

        await _socket.SendAsync(Encoding.UTF8.GetBytes(call.ToJsonString()), WebSocketMessageType.Text, endOfMessage: true, patience.Token);
        while (true)
        {
            JsonElement message = await ReceiveAsync(patience.Token);
            if (message.TryGetProperty("id", out JsonElement answered) && answered.GetInt32() == id)
            {
                Assert.That(message.TryGetProperty("error", out JsonElement error), Is.False, $"{method}: {error}");
                return message.GetProperty("result");
            }

            switch (message.TryGetProperty("method", out JsonElement happened) ? happened.GetString() : null)
            {
                case "Network.requestWillBeSent":
                    _requests.Add(message.GetProperty("params").GetProperty("request").GetProperty("url").GetString()!);
                    break;
                case "Network.loadingFailed":
                    _networkErrors.Add(message.GetProperty("params").GetProperty("errorText").GetString());
                    break;
            }
        }
    }

    private async Task<JsonElement> ReceiveAsync(CancellationToken cancellationToken)
    {
        using var message = new MemoryStream();
        byte[] buffer = new byte[64 << 10];
        ValueWebSocketReceiveResult part;
        do
        {
            part = await _socket.ReceiveAsync(buffer.AsMemory(), cancellationToken);
            message.Write(buffer, 0, part.Count);
        }
        while (!part.EndOfMessage);
        return JsonElement.Parse(message.ToArray());
    }
}
