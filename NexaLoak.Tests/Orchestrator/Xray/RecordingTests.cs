using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;
using NexaLoak.Tests.Orchestrator.Up;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>A changed engine config restarts engines at an upgrade, and a changed link cuts off users. So both are recorded.</summary>
[Parallelizable(ParallelScope.All)]
[UnsupportedOSPlatform("windows")]
public sealed partial class RecordingTests
{
    private const string Paths = """
        [
          {},
          { "serverName": "www.example.org", "fingerprint": "safari", "fragment": "100-200,10-20", "reserve": true, "title": "{user}" },
          { "address": "proxy.example.org", "port": 8443 }
        ]
        """;

    private static readonly RealityOptions Own = new("${site}", ["${domain}"], ["0123456789abcdef"], "/fedcba9876543210", null);

    [Test]
    public void The_example([Values("V2Ray", "Xray")] string engine) => Check($"example-{engine}", ExampleDocument.Text, engine);

    [Test]
    public void The_preset_tls([Values("V2Ray", "Xray")] string engine) => Check($"tls-{engine}", PresetTemplates.Tls([]), engine);

    [TestCase("reality", "own", null, true)]
    [TestCase("reality-without-reserves", "own", null, false)]
    [TestCase("reality-third-party", "www.example.org", "allow", true)]
    public void The_preset_reality(string name, string target, string? olderClients, bool hasReserves)
    {
        RealityOptions options = Own.WithTarget(target, []).WithOlderClients(olderClients) with { HasReserves = hasReserves };
        Check(name, PresetTemplates.Reality([], options, 443));
    }

    [Test]
    public void The_preset_reality_with_paths()
    {
        JsonNode config = JsonNode.Parse(PresetTemplates.Reality([], Own, 443))!;
        config["inbounds"]![0]!["nexaloak"] = new JsonObject { ["paths"] = JsonNode.Parse(Paths) };
        Check("reality-with-paths", config.ToJsonString());
    }

    [Test]
    public void The_client_matrix([Values("V2Ray", "Xray")] string engine) =>
        Check($"matrix-{engine}", MatrixNode.Template(engine.ToLowerInvariant()), engine);

    [Test]
    public void An_upgrade_keeps_a_running_engine_that_delays_no_probes()
    {
        string config = PresetTemplates.Reality([], Own with { HasReserves = true }, 443);
        string current = Recording.Of(config, EngineKind.Xray).Files[0].Text;
        JsonObject root = UserLists.Read(current);
        foreach (
            JsonArray list in (JsonArray[])
                [root.Items("outbounds"), root.Part("routing").Items("rules"), root.Part("routing").Items("balancers")]
        )
        {
            Assert.That(list.RemoveAll(item => $"{item}".Contains("nexaloak-delayed", StringComparison.Ordinal)), Is.Positive);
        }

        string running = UserLists.Write(root, []);

        Assert.That(
            UserLists.Without(Recording.Of(config, EngineKind.Xray, running).Files[0].Text),
            Is.EqualTo(UserLists.Without(running))
        );
    }

    // Earlier builds took the matrix's REALITY target at 127.0.0.2 for public, and passed no client addresses to it.
    [Test]
    public void An_upgrade_keeps_the_released_config_of_a_running_engine()
    {
        string config = MatrixNode.Template("xray");
        JsonObject released = UserLists.Read(Recording.Of(config, EngineKind.Xray).Files[0].Text);
        Inbound target = released.Inbounds.Single(inbound => inbound.Tag == "reality-target");
        target.Stream.Remove("sockopt");
        target.Fronts.ToList().ForEach(front => front.Settings.Remove("xver"));

        Recording upgraded = Recording.Of(config, EngineKind.Xray, running: UserLists.Write(released, []));

        Assert.That(upgraded.ToText(), Does.Contain("file engine.json a987353a2cb1af83"));
    }

    // An inbound without a tag gets one while its engine's config is made.
    [Test]
    public void An_inbound_without_a_tag_falls_back_like_one_with_a_tag([Values("V2Ray", "Xray")] string engine)
    {
        JsonObject config = UserLists.Read(PresetTemplates.Tls([]));
        string[] tagged = Fallbacks();
        config.Inbounds.ToList().ForEach(inbound => inbound.Json.Remove("tag"));

        Assert.That(Fallbacks(), Is.EqualTo(tagged).And.Some.Contains("site"));

        string[] Fallbacks() =>
            [
                .. UserLists
                    .Read(Recording.Of(config.ToJsonString(), Enum.Parse<EngineKind>(engine)).Files[0].Text)
                    .Inbounds.SelectMany(inbound => inbound.Fallbacks)
                    .Select(fallback => fallback.ToJsonString()),
            ];
    }

    [Test]
    public async Task A_replaced_panel([Values(PanelSearch.Xui, PanelSearch.Marzban)] string kind)
    {
        using var panel = new SamplePanel(kind);

        // The panel's certificate is new in each run.
        Check($"panel-{kind}", Pem().Replace((await panel.ReadAsync()).Conversion.Config, "PEM"));
    }

    private static void Check(string name, string config, string engine = "Xray")
    {
        Recording recording = Recording.Of(config, Enum.Parse<EngineKind>(engine));
        recording = recording with { Files = [("config.json", config), .. recording.Files] };
        name = name.ToLowerInvariant();

        // To see how a file has changed, compare this directory with that of a run before the change.
        string output = Directory.CreateDirectory(Path.Combine(TestContext.CurrentContext.WorkDirectory, "recordings", name)).FullName;
        Array.ForEach(recording.Files, file => File.WriteAllText(Path.Combine(output, file.Name), file.Text));

        string stored = Path.Combine(Repository.Root, "NexaLoak.Tests", "Orchestrator", "Xray", "Recordings", $"{name}.txt");
        if (Environment.GetEnvironmentVariable("RAFT_REWRITE_SURFACE") == "1")
        {
            File.WriteAllText(stored, recording.ToText());
        }

        Assert.That(recording.ToText().Split('\n'), Is.EqualTo(File.ReadAllText(stored).Split('\n')), $"The files are in {output}.");
    }

    [GeneratedRegex("-----BEGIN[^\"]*")]
    private static partial Regex Pem();
}
