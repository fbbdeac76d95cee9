using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Alerts;

/// <summary>A real node, and an operator who talks to it.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class ChatNodeTests
{
    [Test]
    public async Task What_the_operator_says_is_done_after_a_question_and_strangers_hear_nothing()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        await using ChatEmulator chats = await ChatEmulator.StartAsync(CancellationToken.None);
        using var files = new FleetFiles(cloud);
        using ProgramRun node = files.Serve();
        await files.WaitForLeaderAsync();
        string document = Path.Combine(files.Root, "alerts.json");
        File.WriteAllText(document, chats.Document);
        Assert.That((await ProgramRun.RunAsync("alerts", "--config", files.Config)).Require(), Does.Contain("Alerts are off until"));
        ProgramResult set = await ProgramRun.RunAsync("alerts", "set", document, "--config", files.Config);
        set.Require();
        Assert.That(set.Output[0], Does.StartWith("telegram and discord are now notified"));

        chats.Write("/drain n1", author: 5);
        Assert.That(await AskAsync("/drain@the_bot  n1"),
            Is.EqualTo(
            "n1 would be removed from DNS, which would then list no other server. Connected users stay connected. "
                + "You can undrain it at any time."));
        string consent = chats.Replies.Last(reply => reply.Confirm is not null).Confirm!;
        Assert.That(await PressAsync(consent), Does.StartWith("n1 is being removed from DNS.").And.Contain("this address stays published"));
        Assert.That(await PressAsync("drain n1 yes-5f5e100"), Does.StartWith("This confirmation has expired."));
        Assert.That(await AskAsync("Undrain"), Does.StartWith("undrain SERVER"));
        Assert.That(await AskAsync("drain zz"), Does.Contain("zz"));
        Assert.That(await AskAsync("/users"), Does.StartWith("You do not have permission to use 'users'"));
        Assert.That(await AskAsync("hello"), Does.StartWith("Commands:").And.Contain("\ndrain: ").And.Not.Contain("\nusers: "));
        await Eventually.Holds(
            () => node.Output.Any(line => line.Contains("Ignored a message from stranger on telegram", StringComparison.Ordinal)),
            "the log names the stranger");
        ProgramResult audit = await ProgramRun.RunAsync("audit", "--config", files.Config);
        Assert.That(audit.Output.Where(line => line.Contains("operator (telegram)", StringComparison.Ordinal)).ToArray(),
            Has.Length.EqualTo(1).And.All.EndsWith("drainServer (name=n1)"));

        ProgramResult test = await ProgramRun.RunAsync("alerts", "test", "--config", files.Config);
        test.Require();
        Assert.That(chats.Replies.Where(reply => reply.Text.Contains("This is a test", StringComparison.Ordinal)).Select(reply => reply.Chat), Is.EquivalentTo(new[] { "telegram", "discord" }));

        Task<string> AskAsync(string text) => HearAsync(() => chats.Write(text));
        Task<string> PressAsync(string data) => HearAsync(() => chats.Press(data));
        async Task<string> HearAsync(Action say)
        {
            int before = chats.Replies.Count;
            say();
            await Eventually.Holds(() => Answers(before).Any(), "the node answers");
            return Answers(before).First().Text;
        }

        // What the fleet tells by itself begins with its domain.
        IEnumerable<ChatReply> Answers(int before) => chats.Replies.Skip(before).Where(reply => !reply.Text.StartsWith("vpn.", StringComparison.Ordinal));
    }
}
