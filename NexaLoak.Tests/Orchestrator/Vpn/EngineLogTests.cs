using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The node always gets the access log, and stores no more of it than the VPN config asks for.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class EngineLogTests
{
    private const string Time = "2026/12/25 08:19:25.550500";
    private const string Access = $"{Time} from 192.0.2.7:33506 accepted tcp:[2001:db8::80]:443 email: nexaloak-user-1-07570dc4";
    private const string Warning = $"{Time} [Warning] failed to dial 2001:db8::1: timeout for ::ffff:192.0.2.7";

    [TestCase("null", "{}")]
    [TestCase("""{"Access":"none","loglevel":"info"}""", """{"loglevel":"info"}""")]
    [TestCase("""{"access":"/dev/stdout","error":"/e"}""", """{"nexaloakLog":{"error":"/e"}}""")]
    [TestCase("""{"loglevel":"NONE","access":"/a","error":"/e"}""", """{"loglevel":"error","error":"none"}""")]
    [TestCase("""{"maskAddress":"half","error":"none"}""", """{"error":"none","nexaloakLog":{"maskAddress":"half"}}""")]
    public void The_engine_writes_an_unmasked_access_log_to_its_output(string given, string expected) =>
        Assert.That(Merge(given)["log"]!.ToJsonString(), Is.EqualTo(expected));

    [TestCase("""{ "access": "/var/log/xray/access.log", "error": "error.log" }""", 2)]
    [TestCase("""{ "access": "/var/lib/nexaloak/access.log", "error": "/dev/stderr" }""", 0)]
    [TestCase("null", 0)]
    public void A_file_that_the_package_cannot_write_gets_a_warning(string log, int warnings) =>
        Assert.That(
            AccessLog.WarnOfSandbox(JsonNode.Parse($$"""{ "log": {{log}} }""")!.AsObject(), PackageLayout.DataDirectory).Count(),
            Is.EqualTo(warnings));

    [Test]
    public void Addresses_are_masked_in_both_files()
    {
        using var directory = new TempDirectory();
        EngineLog log = Configure(directory, """{ "access": "DIR/a", "error": "DIR/e", "maskAddress": "half" }""");

        log.Write(Access);
        log.Write(Warning);

        Assert.That(
            File.ReadAllText($"{directory.Path}/a"),
            Is.EqualTo($"{Time} from [masked]:33506 accepted tcp:[[masked]]:443 email: nexaloak-user-1-07570dc4\n"));
        Assert.That(
            File.ReadAllText($"{directory.Path}/e"), Is.EqualTo($"{Time} [Warning] failed to dial [masked]: timeout for [masked]\n"));
    }

    [Test]
    public void Logging_resumes_when_the_file_becomes_writable()
    {
        using var directory = new TempDirectory();
        EngineLog log = Configure(directory, """{ "access": "DIR/logs/a" }""");

        log.Write(Access);
        Directory.CreateDirectory($"{directory.Path}/logs");
        log.Write(Access);
        log.Write(Access);

        Assert.That(File.ReadAllLines($"{directory.Path}/logs/a"), Is.EqualTo([Access, Access]));
    }

    [Test]
    public void A_crash_report_never_quotes_the_access_log() => Assert.That(
        new EngineLog(NullLogger<EngineLog>.Instance).Diagnostics([Warning, "panic: x", Access, $"{Time} [2001:db8::7]:1 rejected  x"]),
        Is.EqualTo([Warning, "panic: x"]));

    private static JsonObject Merge(string log)
    {
        JsonObject root = UserLists.Read($$"""{ "log": {{log}} }""");
        AccessLog.Enable(root);
        return root;
    }

    private static EngineLog Configure(TempDirectory directory, string settings)
    {
        string file = Path.Combine(directory.Path, "vpn.json");
        File.WriteAllText(file, Merge(settings.Replace("DIR", directory.Path, StringComparison.Ordinal)).ToJsonString());
        var log = new EngineLog(NullLogger<EngineLog>.Instance);
        log.Configure(file);
        return log;
    }
}
