using NexaLoak.Orchestrator.Up;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>The functions of the standard setup script, with shell functions in place of apt, ufw and the passing of time.</summary>
[Platform("Linux")]
public sealed class SetUpScriptTests
{
    private const string Stubs = """
        unset SECONDS
        SECONDS=0
        sleep() { SECONDS=$((SECONDS + 5 * $1)); }
        refuse() { echo "$1"; exit 100; }
        apt-get() { if [[ " $* " = *" update "* ]]; then on_update; else on_install; fi; }
        on_update() { :; }
        on_install() { :; }
        trap 'echo "$SECONDS"' EXIT
        """;

    private const string Unreachable = "echo 'W: Failed to fetch http://mirror.test/InRelease'";
    private const string NoPackage = "refuse 'E: Unable to locate package v2ray'";

    [TestCase("update", "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 7")]
    [TestCase("install", "E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 7")]
    [TestCase("install", "dpkg: error: dpkg frontend lock was locked by another process with pid 7")]
    public async Task A_lock_that_is_held_for_90_seconds_is_waited_for(string action, string error)
    {
        ProgramResult result = await InstallAsync($"on_{action}() {{ ((SECONDS >= 90)) || refuse '{error}'; }}");

        Assert.That(result.ExitCode, Is.Zero);
        Assert.That(result.Output, Is.EqualTo([$"set-up: apt {action} is waiting for another process to release its lock", "90"]));
    }

    [Test]
    public async Task A_mirror_that_answers_late_is_waited_for()
    {
        ProgramResult result = await InstallAsync(
            $"on_update() {{ ((SECONDS >= 100)) || {Unreachable}; }}; on_install() {{ ((SECONDS >= 100)) || {NoPackage}; }}"
        );

        Assert.That((result.ExitCode, result.Output[^1]), Is.EqualTo((0, "100")));
    }

    [TestCase("on_install() { refuse 'E: Could not get lock /var/lib/dpkg/lock'; }", "Could not get lock", "300")]
    [TestCase($"on_update() {{ {Unreachable}; }}; on_install() {{ {NoPackage}; }}", "Failed to fetch", "300")]
    [TestCase($"on_install() {{ {NoPackage}; }}", "Unable to locate", "0")]
    public async Task A_lasting_error_is_shown_and_only_a_temporary_one_is_retried(string apt, string error, string seconds)
    {
        ProgramResult result = await InstallAsync(apt);

        Assert.That((result.ExitCode, result.Output[^1]), Is.EqualTo((1, seconds)));
        Assert.That(result.Errors, Has.Some.Contains(error));
    }

    [Test]
    public async Task An_active_ufw_gets_the_ports_and_the_mesh_and_keeps_its_own_rules()
    {
        Assert.That(await OpenUfwAsync("inactive"), Is.Empty);
        Assert.That(
            await OpenUfwAsync("active"),
            Is.EqualTo([
                "allow 443/tcp comment nexaloak",
                "allow 7401/tcp comment nexaloak",
                "allow 7402/udp comment nexaloak",
                "allow in on nexalink+ comment nexaloak",
                "route allow in on nexalink+ comment nexaloak",
                "allow in on nexamesh+ comment nexaloak",
                "route allow in on nexamesh+ comment nexaloak",
            ])
        );
    }

    private static async Task<IEnumerable<string>> OpenUfwAsync(string status)
    {
        string ufw = $$"""
            ufw() {
                case "$1" in
                    status) echo 'Status: {{status}}' ;;
                    show) printf 'ufw allow from 192.0.2.0/24 to any port 22\nufw limit 7400/tcp\nufw allow 443/udp\n' ;;
                    *) echo "$*" >&2 ;;
                esac
            }
            """;
        ProgramResult result = await RunAsync(ufw, "open_ufw", "22", "443", "7400", "7401");
        Assert.That(result.ExitCode, Is.Zero);
        return result.Errors;
    }

    private static Task<ProgramResult> InstallAsync(string apt) => RunAsync(apt, "install_with_retries", "v2ray");

    private static async Task<ProgramResult> RunAsync(string stubs, params string[] call)
    {
        return await ProgramRun.RunCommandAsync(["bash", "-c", $"{Stubs}\n{stubs}\n{ServerScripts.Call(call)}"]);
    }
}
