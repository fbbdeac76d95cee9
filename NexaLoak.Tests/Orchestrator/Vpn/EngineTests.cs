using System.Runtime.Versioning;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>How each version of the engines is recognised and called. Scripts stand in for those that Debian does not have.</summary>
[Parallelizable(ParallelScope.All)]
[UnsupportedOSPlatform("windows")]
public sealed class EngineTests
{
    // V2Ray 5 does not know the flag, and says so on many lines.
    private const string V2Ray5 = """[ "$1" = version ] || { echo "flag provided but not defined: $1"; exit 2; }; echo "V2Ray 5.52.0 (V2Fly, a community-driven edition of V2Ray.) Custom (go1.25)" """;
    private const string Xray = """echo "Xray 26.7.28 (Xray, Penetrates Everything.) Custom (go1.26 linux/amd64)"; echo "A unified platform for anti-censorship." """;

    [Test]
    public async Task V2Ray_4_is_called_with_flags()
    {
        V2Ray.Require();
        Engine engine = await FindAsync(new VpnSettings(443));

        Assert.That(engine.Name, Does.StartWith("V2Ray 4."));
        Assert.That(engine.Run("F"), Is.EqualTo([V2Ray.Program, "-config", "F"]));
        Assert.That(engine.Test("F"), Is.EqualTo([V2Ray.Program, "-test", "-config", "F"]));
    }

    [TestCase(V2Ray5, false, "V2Ray 5.52.0", "run -c F", "test -c F")]
    [TestCase(Xray, true, "Xray 26.7.28", "run -c F", "run -test -c F")]
    public async Task Others_are_called_with_commands(string body, bool isXray, string name, string run, string test)
    {
        using var script = new Script(body);
        Engine engine = await FindAsync(Settings(script, isXray));

        Assert.That(engine.Name, Is.EqualTo(name));
        Assert.That(engine.Run("F"), Is.EqualTo([script.Program, .. run.Split(' ')]));
        Assert.That(engine.Test("F"), Is.EqualTo([script.Program, .. test.Split(' ')]));
    }

    [TestCase(Xray, false, "is Xray 26.7.28. Correct vpn.engine or vpn.program.")]
    [TestCase("echo Xray 25.1.1", true, "Upgrade it to 26.5.3 or later.")]
    [TestCase("echo 'fatal error: out of memory' >&2; exit 2", true, "cannot start: fatal error: out of memory.")]
    [TestCase("echo hello", true, "does not identify itself as V2Ray or Xray.")]
    public void Programs_that_can_not_serve_are_refused(string body, bool isXray, string remedy)
    {
        using var script = new Script(body);
        Assert.That(() => FindAsync(Settings(script, isXray)), Throws.TypeOf<OperatorException>().With.Message.Contains(remedy));
    }

    private static VpnSettings Settings(Script script, bool isXray) =>
        new(443) { Program = script.Program, Engine = isXray ? EngineKind.Xray : EngineKind.V2Ray };

    private static async Task<Engine> FindAsync(VpnSettings settings)
    {
        using var launcher = new ChildLauncher();
        return await EngineFinder.FindAsync(settings, launcher, CancellationToken.None);
    }
}
