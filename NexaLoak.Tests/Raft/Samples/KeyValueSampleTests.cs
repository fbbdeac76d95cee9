using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

[Slow]
public sealed class KeyValueSampleTests
{
    public static string Program
        => Path.Combine(Repository.Root, "docs", "samples", "KeyValue", "bin", Repository.Configuration, "net11.0", "KeyValue.dll");

    [Test]
    public void The_documentation_shows_the_sample_that_is_compiled()
    {
        string readme = File.ReadAllText(Path.Combine(Repository.Root, "docs", "raft", "README.md"));
        string sample = File.ReadAllText(Path.Combine(Repository.Root, "docs", "samples", "KeyValue", "Program.cs"));
        Assert.That(readme, Does.Contain(sample.Trim()));
    }

    [Test]
    public void The_README_shows_lines_of_the_sample_in_their_order()
    {
        string readme = File.ReadAllText(Path.Combine(Repository.Root, "README.md"));
        string[] shown = readme.Split("```csharp")[1].Split("```")[0].Split('\n', StringSplitOptions.RemoveEmptyEntries);
        string[] sample = File.ReadAllLines(Path.Combine(Repository.Root, "docs", "samples", "KeyValue", "Program.cs"));
        Assert.That(shown, Is.Not.Empty.And.EqualTo(sample.Where(shown.Contains)));
    }

    [Test]
    [Long]
    public async Task A_request_has_no_log_scope_or_activity()
    {
        using var data = new TempDirectory();
        Directory.CreateDirectory(data.Path);
        string[] settings =
        [
            $"--Raft:Peers:1=http://{LoopbackPort.Reserve()}", "--Logging:LogLevel:Microsoft.AspNetCore.Routing=Information",
            "--Logging:Console:FormatterName=simple", "--Logging:Console:FormatterOptions:IncludeScopes=true",
        ];
        using var node = new SampleProcess(Program, 1, settings, LoopbackPort.Reserve(), data.Path, []);
        await Eventually.Holds(() => node.Output.Contains("Application started"), "the sample listens");
        using var client = new HttpClient();
        using HttpResponseMessage response = await client.PutAsync(new Uri(node.ApiAddress, "/kv/a?value=b"), content: null);
        await Eventually.Holds(() => node.Output.Contains("Executed endpoint"), "the request is logged");
        Assert.That(node.Output, Does.Not.Contain("RequestPath").And.Not.Contain("TraceId"));
    }

    [Test]
    [Long]
    public Task Three_processes_keep_what_was_written_when_one_of_them_is_killed_and_then_all() => KeyValueScenario.RunAsync(Program);
}
