using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>How <c>test.sh</c> ends when its phases go wrong. A script takes the place of <c>dotnet</c>.</summary>
[Slow]
public sealed class TestScriptTests
{
    private const string WriteResults = """
        [ "$1" = test ] || exit 0
        while [ "$1" != --results-directory ]; do shift; done
        echo '<Counters total="3" passed="2" failed="0" error="0" timeout="0" aborted="0" />' >"$2/quick.trx"

        """;

    private const string WriteFailure = WriteResults + """
        echo '<Counters total="1" passed="0" failed="1" error="0" timeout="0" aborted="0" />' >"$2/quick.trx"
        echo '<UnitTestResult testId="1" testName="Broken" outcome="Failed">' >>"$2/quick.trx"
        printf '<Message>Expected: &lt;1&gt;\nBut was: 2</Message>\n<StackTrace>at X() in /a/B.cs:line 7</StackTrace>\n' >>"$2/quick.trx"
        exit 1
        """;

    private const string ShownFailure = "failed: Broken\n    Expected: <1>\n    But was: 2\n    at B.cs:line 7\n";

    private const string WriteCrash = WriteResults + """
        printf '<RunInfo outcome="Warning">\n<Text>[0:00:30] 1 finished, failures: 0</Text>\n' >>"$2/quick.trx"
        printf '<RunInfo outcome="Error">\n<Text>Test host process crashed\nat &lt;Main&gt;</Text>\n' >>"$2/quick.trx"
        exit 1
        """;

    private const string ShownCrash = """
        failed: the quick tests were aborted with exit code 1 after 2 passed
            Test host process crashed
            at <Main>

        """;

    private const string WriteSkip = WriteResults + """
        printf '<UnitTestResult testName="Lazy" outcome="NotExecuted">\n' >>"$2/quick.trx"
        printf '<Message>OneTimeSetUp: Missing prerequisite: %s. Why.</Message>\n</UnitTestResult>\n' "$MISSING" >>"$2/quick.trx"
        printf '<test-suite type="TestFixture" fullname="NexaLoak.Tests.%s">\n<test-case name="A" duration="%s">\n' \
            Fast 2.1 Slow 5.2 Slow 6 >"$2/quick.xml"

        """;

    private const string Strict = "NEXALOAK_ALLOWED_SKIPS=.ci/allowed-skips";

    [TestCase(WriteResults, 0, "2 passed, 0 failed, 1 skipped", TestName = "A_complete_run_passes")]
    [TestCase(WriteResults + "exit 1", 1, "2 passed, 1 failed, 1 skipped", TestName = "An_aborted_test_host_counts_as_a_failure")]
    [TestCase("exit 1", 1, "0 passed, 1 failed", TestName = "A_failed_build_counts_as_a_failure")]
    [TestCase("exit 0", 1, "0 passed, 1 failed", TestName = "A_run_without_results_counts_as_a_failure")]
    [TestCase(WriteFailure, 1, "0 passed, 1 failed", ShownFailure, TestName = "A_failed_test_is_named_at_the_end")]
    [TestCase(WriteCrash, 1, "2 passed, 1 failed, 1 skipped", ShownCrash, TestName = "The_reason_for_an_abort_is_shown_at_the_end")]
    public async Task The_closing_line_agrees_with_the_exit_code(string dotnet, int exitCode, string closingLine, string shown = "")
    {
        ProgramResult run = await RunScriptAsync(dotnet);

        Assert.That((run.ExitCode, run.Text.TrimEnd().Split('\n')[^1]), Is.EqualTo((exitCode, closingLine)), run.ErrorText);
        Assert.That(run.Text, Does.Contain(shown));
    }

    [TestCase("MISSING=dig", 0, "skipped (1): OneTimeSetUp: Missing prerequisite: dig.", TestName = "A_skip_is_shown_with_its_reason")]
    [TestCase($"MISSING=sing-box {Strict}", 0, "2 passed, 0 failed, 1 skipped", TestName = "A_listed_skip_passes_in_CI")]
    [TestCase($"MISSING=dig {Strict}", 1, "the prerequisite 'dig', for which", TestName = "An_unlisted_skip_fails_in_CI")]
    [TestCase($"MISSING= {Strict}", 1, "2 passed, 1 failed\n", TestName = "A_skip_without_a_prerequisite_fails_in_CI")]
    [TestCase("MISSING=xray", 0, "The default engine was not tested", TestName = "A_run_without_Xray_says_so")]
    [TestCase("MISSING=dig", 0, "11 s  Slow\n      2 s  Fast\n", TestName = "The_slowest_fixtures_are_printed")]
    public async Task The_summary_accounts_for_skips_and_durations(string variables, int exitCode, string shown)
    {
        ProgramResult run = await RunScriptAsync(WriteSkip, variables);

        Assert.That(run.ExitCode, Is.EqualTo(exitCode), run.AllText);
        Assert.That(run.Text, Does.Contain(shown));
    }

    [Test]
    public async Task Real_fleets_get_a_core_each_and_a_failed_group_fails_the_run([Values(2, 5)] int cores)
    {
        ProgramResult run = await RunInCopyAsync($$"""
            . .ci/scheduler
            nproc() { echo {{cores}}; }
            execute_tests() {
                echo "$1 has $4 workers"
                echo '<Counters total="1" passed="1" failed="0" error="0" timeout="0" aborted="0" />' >"$results/$1.trx"
                [ "$1" != simulation ]
            }
            prepare() { :; }
            run_modes --all --acceptance --nightly --faults
            """);

        string[] groups = ["fleets", "acceptance", "nightly", "faults"];
        Assert.That(run.Output, Is.SupersetOf(groups.Select(group => $"{group} has {cores} workers")), run.ErrorText);
        Assert.That((run.ExitCode, run.Output[^1]), Is.EqualTo((1, "7 passed, 1 failed")));
    }

    [Test]
    public async Task A_phase_that_hangs_is_named_and_ended_with_its_children()
    {
        // A surviving child would keep the output open, and this call would time out.
        ProgramResult run = await RunInCopyAsync(". .ci/phases; phase waiting 1 sh -c 'sleep 600 & wait'");

        Assert.That((run.ExitCode, run.ErrorText), Is.EqualTo((124, "timed out after 1 s while waiting\n")));
    }

    /// <summary>The shell forgets a finished job when its PID is reused. <c>disown</c> has the same effect.</summary>
    [Test]
    public async Task The_exit_code_of_a_job_survives_the_reuse_of_its_pid([Values(0, 3)] int code)
    {
        ProgramResult run = await RunInCopyAsync($"""
            . .ci/phases
            start_job code sh -c 'exit {code}'
            job=$!
            disown -a
            until [ -s code ]; do sleep 0.1; done
            wait_for_job code "$job"
            """);

        Assert.That(run.ExitCode, Is.EqualTo(code), run.ErrorText);
    }

    private static Task<ProgramResult> RunScriptAsync(string dotnet, string variables = "") => RunInCopyAsync($"""
        cat >dotnet <<'END'
        #!/bin/sh
        {dotnet}
        END
        chmod +x dotnet
        env -u NEXALOAK_ALLOWED_SKIPS PATH="$PWD:$PATH" {variables} ./test.sh --quick
        """);

    private static Task<ProgramResult> RunInCopyAsync(string script) => ProgramRun.RunCommandAsync(
    [
        "env", "-C", Repository.Root, "bash", "-ec",
        $"""
        copy="$(mktemp -d)"; trap 'rm -r "$copy"' EXIT
        tar -c --exclude node_modules test.sh .ci | tar -x -C "$copy"
        cd "$copy"; {script}
        """,
    ]);
}
