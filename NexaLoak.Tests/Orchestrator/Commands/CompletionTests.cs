using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Completion;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Commands;

/// <summary>Tab completion.</summary>
[Parallelizable]
public sealed class CompletionTests
{
    [TestCase("us", "users")]
    [TestCase("data", "")]
    [TestCase("users re", "rename reset remove")]
    [TestCase("users extend a", "anna a.b@example.com")]
    [TestCase("users bulk disable ben an", "anna")]
    [TestCase("servers remove --seized ", "n1")]
    [TestCase("drain ", "n1")]
    [TestCase("help mesh guests m", "move")]
    [TestCase("users add alice --q", "--quota --qr")]
    [TestCase("users show alice ", "--qr --config --json --help")]
    [TestCase("vpn preset ", "reality tls")]
    [TestCase("vpn preset --target tls --dry-run r", "reality")]
    [TestCase("init --engine ", "v2ray xray")]
    [TestCase("init --engine = ", "v2ray xray")]
    [TestCase("init --engine =", "v2ray xray")]
    [TestCase("init --engine=x", "--engine=xray")]
    [TestCase("countries set nl --strategy ro", "round_robin")]
    [TestCase("status --config ", "")]
    [TestCase("vpn set ", "")]
    public void The_last_word_is_completed(string line, string expected) =>
        Assert.That(
            InProcessCli.Parse([], _ =>
                string.Join(
                    ' ',
                    Completer.CompleteAsync(InProcessCli.Root, line.Split(' '), ListAsync).Result.Select(one => one.Split('\t')[0])
                )
            ),
            Is.EqualTo(expected)
        );

    [Test]
    [Platform("Linux")]
    public async Task Bash_completes_with_the_printed_script()
    {
        const string Script = """
            program=("$@")
            nexaloak() { "${program[@]}" "$@"; }
            source <(nexaloak completion bash)
            COMP_WORDS=(nexaloak users re alice) COMP_CWORD=2
            _nexaloak nexaloak re users
            echo "${COMPREPLY[*]}"
            complete -p nexaloak
            """;
        ProgramResult result = await ProgramRun.RunCommandAsync(["bash", "-c", Script, "bash", .. ProgramRun.Nexaloak]);

        Assert.That(result.Errors, Is.Empty);
        Assert.That(result.Output, Is.EqualTo((string[])["rename reset remove", "complete -o default -F _nexaloak nexaloak"]));
    }

    private static Task<IEnumerable<string>> ListAsync(string kind, string prefix, ParseResult arguments) =>
        Task.FromResult<IEnumerable<string>>(kind == "USER" ? ["anna", "a.b@example.com", "a$(reboot)", "a b", "ben"] : ["n1"]);
}
