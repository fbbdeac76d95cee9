using NexaLoak.Orchestrator.Remote;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Remote;

/// <summary>A process that stops reading looks like a connection that its peer has closed.</summary>
internal sealed class PipedProcessTests
{
    [Test]
    public async Task A_write_after_the_process_has_ended_leaves_its_output_and_exit_code_to_the_reader()
    {
        await using var process = new PipedProcess(["/bin/sh", "-c", "echo refused; exit 255"]);
        await process.WaitForExitAsync(CancellationToken.None);

        await process.WriteAsync("script"u8.ToArray());
        SshResult result = await process.FinishAsync([], CancellationToken.None);

        Assert.That((result.ExitCode, result.Output), Is.EqualTo((255, "refused\n")));
    }

    [Test]
    public async Task A_request_on_a_connection_that_the_server_has_just_closed_is_sent_on_a_new_one()
    {
        // Like a relay, it closes its input before its output. The pause only keeps the connection in the client's pool.
        const string AnswerOnce = """
            sed -n '/^\r$/q'; exec <&-
            printf 'HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n%s' "$0"; exec sleep 1
            """;
        int connections = 0;
        using var http = new HttpClient(
            new SocketsHttpHandler
            {
                UseProxy = false,
                ConnectCallback = (_, _) => new(new PipedProcess(["/bin/sh", "-c", AnswerOnce, $"{++connections}"])),
            }
        );

        string[] answers = [await http.GetStringAsync(NodeLogin.Api), await http.GetStringAsync(NodeLogin.Api)];

        Assert.That(answers, Is.EqualTo((string[])["1", "2"]));
    }
}
