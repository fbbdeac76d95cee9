using System.CommandLine;
using NexaLoak.Orchestrator.Compatibility.EtherGuard;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak mesh solve</c>: finds the best ways through a network that stands in a file. Asks no node.</summary>
internal static class MeshSolveCommand
{
    private static readonly Argument<string> Matrix = new("FILE")
    {
        Description = "What each link costs: a line 'X 1 2 3' with the nodes, then one a node with its costs to them, 'Inf' where there is no link; - for the standard input.",
    };

    public static Command Build()
    {
        var command = new Command("solve", "Find the best ways through a network whose links and their costs stand in a file.") { Matrix, LocalNode.Json };
        command.SetAction(async (arguments, cancellation) =>
        {
            var solved = new SolvedMatrix(CostMatrix.Parse(await TextInput.ReadAsync(arguments.GetValue(Matrix), "the costs", cancellation)));
            await arguments.InvocationConfiguration.Output.WriteLineAsync(arguments.GetValue(LocalNode.Json) ? solved.ToJson().ToJsonString() : solved.ToText());
            return 0;
        });
        return command;
    }
}
