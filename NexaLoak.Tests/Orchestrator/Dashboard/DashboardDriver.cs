using System.Text.Json;
using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>Uses the dashboard with pointer and keyboard, in the foremost dialog. A covered control cannot be used.</summary>
internal sealed class DashboardDriver(Browser browser, int width)
{
    private const string Front = "([...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body)";

    // Removes the invisible marks around a sentence's arguments.
    private const string Plain = @".replace(/[\u2066-\u2069]/g, '')";

    public static string AxePath => Path.Combine(Repository.Root, ".ci/linters/node_modules/axe-core/axe.min.js");

    /// <summary>Opens a new tab, and waits until it is logged in: by the address's link, or by another tab.</summary>
    public async Task OpenAsync(Uri address)
    {
        await browser.OpenTabAsync();
        await PaintAsync(isDark: false);
        await browser.CallAsync("Security.setIgnoreCertificateErrors", new JsonObject { ["ignore"] = true });
        await browser.CallAsync("Page.navigate", new JsonObject { ["url"] = address.AbsoluteUri });
        if (address.Fragment.StartsWith("#log-in/", StringComparison.Ordinal))
        {
            await browser.ShowsAsync("This link logs you in");
            await TapAsync("Log in");
        }

        await browser.ShowsAsync("Log out");
        await WaitAsync("document.querySelector('nav')");
        await browser.CloseOtherTabsAsync();
    }

    /// <summary>Taps the link to a page: overview, users, servers, vpn or settings. Waits until it has its data.</summary>
    public async Task GoAsync(string page)
    {
        await TapElementAsync($"document.querySelector('nav [href=\"#{page}\"]')", 1);
        await WaitAsync($"document.getElementById('page/{page}/') && !document.querySelector('[aria-busy]')");
    }

    /// <summary>Chooses a language by its code, and waits until the page has loaded in it.</summary>
    public async Task SwitchLanguageAsync(string language)
    {
        await browser.EvaluateAsync(
            $"(select => {{ select.value = '{language}'; setTimeout(() => select.dispatchEvent(new Event('input'))) }})"
                + "(document.querySelector('.top select'))"
        );
        await browser.WaitForLoadAsync();
        await WaitAsync($"document.documentElement.lang === '{language}' && document.querySelector('nav')");
    }

    /// <summary>The expression for the control whose text or label starts as given, optionally within the card that has this ID.</summary>
    public static string Control(string text, string? card = null) =>
        $"[...{(card is null ? Front : $"document.getElementById('{card}')")}"
        + "?.querySelectorAll('button:enabled, a, summary, label.check, input') ?? []]"
        + $".find(one => one.checkVisibility() && (one.ariaLabel ?? one.innerText){Plain}.startsWith({Quote(text)}))";

    /// <summary>Taps a <see cref="Control"/>.</summary>
    public Task TapAsync(string text, int times = 1, string? card = null) => TapElementAsync(Control(text, card), times);

    /// <summary>Taps a dialog's button, and waits until the dialog has closed.</summary>
    public async Task AnswerAsync(string text, int times = 1)
    {
        await WaitAsync("document.getElementById('question').open");
        await TapAsync(text, times);
        await ReadsAsync("document.querySelector('#question[open]')?.innerText", shown => shown.Length == 0, "the dialog closes");
    }

    public async Task TypeAsync(string label, string text)
    {
        await TapElementAsync(Field(label), 1);
        await browser.EvaluateAsync("document.activeElement.select(); document.execCommand('delete')");
        await browser.CallAsync("Input.insertText", new JsonObject { ["text"] = text });
    }

    public Task<string> ValueOfAsync(string label) => ReadAsync($"{Field(label)}.value");

    public async Task AttachAsync(string label, string file)
    {
        await WaitAsync(Field(label));
        JsonElement input = await browser.CallAsync("Runtime.evaluate", new JsonObject { ["expression"] = Field(label) });
        string? id = input.GetProperty("result").GetProperty("objectId").GetString();
        await browser.CallAsync("DOM.setFileInputFiles", new JsonObject { ["objectId"] = id, ["files"] = new JsonArray(file) });
    }

    // The popup of a select belongs to the operating system.
    public Task ChooseAsync(string label, string option) =>
        WaitAsync(
            $$"""
            (select => {
                if (select) select.value = [...select.options].find(one => one.text === {{Quote(option)}}).value;
                return select?.dispatchEvent(new Event('input', { bubbles: true }));
            })({{Field(label)}})
            """
        );

    /// <summary>Keeps the response to the next POST from the page, until a script calls held.deliver() or held.lose().</summary>
    public Task HoldNextResponseAsync() =>
        browser.EvaluateAsync(
            """
            window.held = undefined;
            (real => window.fetch = async (path, options) => {
                if (options.method !== 'POST') return real(path, options);
                window.fetch = real;
                const response = await real(path, options), content = await response.blob(), text = await content.text();
                response.blob = async () => Object.assign(content, { text: async () => text });
                return new Promise((resolve, reject) =>
                    window.held = { deliver: () => resolve(response), lose: () => reject(new TypeError('Failed to fetch')) });
            })(fetch)
            """
        );

    public Task ShowsAsync(string text) =>
        ReadsAsync($"{Front}.innerText{Plain}", shown => shown.Contains(text, StringComparison.Ordinal), text);

    public Task ListsAsync(string count, string first) =>
        ReadsAsync(
            $"['#user-count', '.users a'].map(part => document.querySelector(part)?.innerText).join(){Plain}",
            shown => shown == $"{count},{first}",
            $"{count}, beginning with {first}"
        );

    public Task WaitAsync(string condition) => ReadsAsync($"!!({condition})", value => value == "true", condition);

    /// <summary>Checks the view with axe and for overflow. Saves a screenshot if NEXALOAK_PICTURES names a directory.</summary>
    public async Task InspectAsync(string name, bool isDark = false)
    {
        await PaintAsync(isDark);
        if (Environment.GetEnvironmentVariable("NEXALOAK_PICTURES") is { Length: > 0 } directory)
        {
            byte[] picture = await browser.PhotographAsync(isWhole: await ReadAsync("!document.querySelector('dialog[open]')") == "true");
            await File.WriteAllBytesAsync(Path.Combine(directory, $"dashboard-{width}-{name}.png"), picture);
        }

        if (await ReadAsync("typeof axe") == "undefined")
        {
            await browser.EvaluateAsync(await File.ReadAllTextAsync(AxePath) + ";0");
        }

        JsonElement violations = await browser.EvaluateAsync(
            "axe.run({ preload: false, resultTypes: ['violations'] }).then(result => result.violations"
                + ".map(({ id, impact, nodes }) => `${id} (${impact}): ${nodes[0].html} ${nodes[0].failureSummary}`).join())"
        );
        Assert.That(violations.GetString(), Is.Empty, name);
        string overflowing = await ReadAsync(
            "[...document.querySelectorAll('body, dialog, section, th, td, dd, button')]"
                + ".filter(one => one.scrollWidth > one.clientWidth + 1).map(one => one.outerHTML.slice(0, 100))"
        );
        Assert.That(overflowing, Is.Empty, name);
        await PaintAsync(isDark: false);
    }

    public async Task<string> ReadAsync(string expression) => (await browser.EvaluateAsync($"String(({expression}) ?? '')")).GetString()!;

    private static string Quote(string text) => JsonSerializer.Serialize(text);

    private static string Field(string label) =>
        $"[...{Front}.querySelectorAll('label')].find(one => one.firstChild.textContent === {Quote(label)})?.control";

    private Task PaintAsync(bool isDark) => browser.PaintAsync(width, isDark, height: 844);

    private Task<string> ReadsAsync(string expression, Func<string, bool> isExpected, string what) =>
        Eventually.ReadsAsync(() => ReadAsync(expression), isExpected, what);

    // Live data can move a control between aiming and tapping. Such a tap is discarded and repeated.
    private async Task TapElementAsync(string element, int times)
    {
        string locate = $$"""
            (async element => {
                if (!element) return null;
                element.scrollIntoView({ block: 'center', behavior: 'instant' });
                const box = element.getClientRects()[0], point = box && [box.x + box.width / 2, box.y + box.height / 2];
                await new Promise(requestAnimationFrame);
                removeEventListener('click', window.checkTap, true);
                window.tapHit = false;
                window.checkTap = event => {
                    window.tapHit = element.contains(event.target);
                    if (window.tapHit) return;
                    event.preventDefault();
                    event.stopPropagation();
                };
                addEventListener('click', window.checkTap, { capture: true, once: true });
                return point && element.contains(document.elementFromPoint(...point)) && point;
            })({{element}})
            """;
        JsonElement point = default;
        await Eventually.HoldsAsync(TryTapAsync, element);
        for (int count = 2; count <= times; count++)
        {
            await ClickAsync(point, count);
        }

        async Task<bool> TryTapAsync()
        {
            point = await browser.EvaluateAsync(locate);
            if (point.ValueKind != JsonValueKind.Array)
            {
                return false;
            }

            await ClickAsync(point, 1);
            return await ReadAsync("window.tapHit") == "true";
        }
    }

    private async Task ClickAsync(JsonElement point, int count)
    {
        foreach (string type in (string[])["mousePressed", "mouseReleased"])
        {
            var mouse = new JsonObject
            {
                ["type"] = type,
                ["x"] = point[0].GetDouble(),
                ["y"] = point[1].GetDouble(),
                ["button"] = "left",
                ["clickCount"] = count,
            };
            await browser.CallAsync("Input.dispatchMouseEvent", mouse);
        }
    }
}
