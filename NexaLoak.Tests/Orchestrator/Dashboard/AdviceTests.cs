using System.Reflection;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator;
using NexaLoak.Tests.Orchestrator.Commands;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The commands that findings advise.</summary>
[Parallelizable]
internal sealed partial class AdviceTests
{
    // These work on a server itself, need SSH or the CA's key, or keep a private key off the servers.
    private static readonly string[] TerminalCommands =
    [
        "doctor",
        "up",
        "dashboard",
        "dns certificate follow",
        "node takeover",
        "servers admit",
        "servers rejoin",
        "backup key",
        "backup schedule --public-key",
    ];

    /// <summary>Every kind of advice, about n1 if it takes a name.</summary>
    public static IEnumerable<Message> All =>
        from factory in typeof(Advised).GetMethods(BindingFlags.Public | BindingFlags.Static)
        let arguments = factory.GetParameters().Select(one => one.ParameterType == typeof(string) ? "n1" : (object)(string[])["n1"])
        select (Message)factory.Invoke(null, [.. arguments])!;

    [Test]
    public void Every_advised_command_parses()
    {
        // Their sentences say which argument to add.
        Dictionary<Message, string> omitted = new()
        {
            [Advised.CorrectAddress()] = " NAME=ADDRESS",
            [Advised.AddName()] = " NAME",
            [Advised.RetireName()] = " NAME",
            [Advised.EditConfig()] = " FILE",
            [Advised.ChangeUsers()] = " NAME",
        };

        IEnumerable<string> errors =
            from advice in All
            where advice.Text.Length > 0
            let line = advice.Text.Trim('\'') + omitted.GetValueOrDefault(advice)
            let words = InProcessCli.ArgumentsOf(line).Where(word => word != "...").Select(word => word == "N" ? "3" : word)
            from error in InProcessCli.Parse([.. words], parsed => parsed.Errors)
            select $"{line}: {error.Message}";

        Assert.That(errors, Is.Empty);
    }

    [Test]
    public void A_translation_names_only_commands_that_need_a_terminal([Values("ru", "fa", "zh")] string language)
    {
        string catalog = File.ReadAllText(Path.Combine(Repository.Root, $"NexaLoak.Orchestrator/Node/Dashboard/messages/{language}.json"));

        IEnumerable<string> named =
            from match in QuotedCommand().Matches(catalog)
            let command = $"{match.Groups[1].Value} "
            select TerminalCommands.FirstOrDefault(known => command.StartsWith($"{known} ", StringComparison.Ordinal), command);

        Assert.That(named.Distinct(), Is.EquivalentTo(TerminalCommands));
    }

    [GeneratedRegex("'nexaloak ([^']+)'")]
    private static partial Regex QuotedCommand();
}
