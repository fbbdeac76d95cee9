using System.Text.Json;
using NexaLoak.Tests.Jepsen;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>The service of the fault-testing guide, with or without a bug, and the installed tool that tests it.</summary>
internal sealed class FaultTestingGuide
{
    private const string Append = "await office.Commands.ProposeAsync(client, new(request.Key, request.Value))";
    private const string FreeSeat = "Enumerable.Range(1, sold.Length + 1).Except(sold.Select(ticket => ticket.Seat)).First()";

    private static readonly string Page = Read("service.md") + Read("fault-testing.md");

    private readonly Dictionary<string, string> _files = new()
    {
        ["BoxOffice.cs"] = Blocks("csharp")[0],
        ["Program.cs"] = Blocks("csharp")[1],
    };

    public FaultTestingGuide(Bug bug)
    {
        ApplyDiff(Blocks("diff")[1]);
        Plant(bug);
    }

    internal enum Bug
    {
        None,
        SeatAfterTheLast,
        SeatChosenByEndpoint,
        CancellationThrows,
        ReadWithoutBarrier,
        AnswerBeforeCommit,
        RetryWithoutSession,
    }

    /// <summary>The options of the guide's first run.</summary>
    public static string[] Requests =>
        [
            .. Page.Split("    raft-jepsen run ")[1]
                .Split(" \\\n")[0]
                .Split('\'', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
        ];

    /// <summary>The lines that the guide adds for the check of linearizability.</summary>
    public static int AddedLines => Blocks("diff")[1].Split('\n').Count(static line => line.StartsWith('+'));

    /// <summary>The statements that simulate the state machine.</summary>
    public static string Simulation => Blocks("csharp")[2];

    public string StateMachine => _files["BoxOffice.cs"];

    public void WriteSources(string directory)
    {
        foreach ((string name, string text) in _files)
        {
            File.WriteAllText(Path.Combine(directory, name), text);
        }
    }

    /// <summary>Runs the tool, which must end with an exit code, and returns its result.</summary>
    public static async Task<JsonElement> RunAsync(string tool, string output, int exitCode, params string[] arguments)
    {
        ProgramResult ended = await ProgramRun.RunCommandAsync(
            [tool, "run", "--json", "--out", output, .. arguments],
            limit: JepsenRun.Limit
        );
        Assert.That(ended.ExitCode, Is.EqualTo(exitCode), ended.AllText);
        return JsonElement.Parse(ended.Text);
    }

    private static string Read(string page) => File.ReadAllText(Path.Combine(Repository.Root, "docs", "raft", page));

    private static string[] Blocks(string language) =>
        [.. Page.Split($"```{language}\n")[1..].Select(static block => block.Split("\n```")[0])];

    private void Plant(Bug bug)
    {
        switch (bug)
        {
            case Bug.SeatAfterTheLast:
                ApplyDiff(Blocks("diff")[0]);
                break;
            case Bug.SeatChosenByEndpoint:
                Replace("bool Cancel = false", "bool Cancel = false, int Seat = 0");
                Replace(FreeSeat, "order.Seat");
                Replace(
                    "(string show, long customer) => office.Commands.ProposeAsync(client, new(show, customer)));",
                    $$"""
                    async (string show, long customer, IRaft raft) =>
                    {
                        var sold = (await office.ReadAsync(raft)).GetValueOrDefault(show, []);
                        return await office.Commands.ProposeAsync(client, new(show, customer, Seat: {{FreeSeat}}));
                    });
                    """
                );
                break;
            case Bug.CancellationThrows:
                Replace("RemoveAll(ticket => ticket.Customer == order.Customer)", "Remove(sold.First(t => t.Customer == order.Customer))");
                break;
            case Bug.ReadWithoutBarrier:
                Replace("(await office.ReadAsync(raft))", "office.State");
                break;
            case Bug.AnswerBeforeCommit:
                Replace(Append, "office.Commands.ProposeAsync(client, new(request.Key, request.Value)).Id");
                break;
            case Bug.RetryWithoutSession:
                Replace(Append, "await Retry(new(request.Key, request.Value))");
                Replace(
                    "app.Run();",
                    """
                    app.Run();
                    async Task<int?> Retry(Order order)
                    {
                        try { return await office.Commands.ProposeAsync(client, order).WaitAsync(TimeSpan.FromSeconds(1)); }
                        catch (TimeoutException) { return await Retry(order); }
                    }
                    """
                );
                break;
        }
    }

    private void ApplyDiff(string diff)
    {
        Replace(Without('+'), Without('-'));

        string Without(char mark) => string.Join('\n', diff.Split('\n').Where(line => line[0] != mark).Select(static line => line[1..]));
    }

    private void Replace(string old, string replacement)
    {
        (string name, string text) = _files.Single(file => file.Value.Contains(old, StringComparison.Ordinal));
        _files[name] = text.Replace(old, replacement, StringComparison.Ordinal);
    }
}
