using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.EtherGuard;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak mesh solve</c>: finds the best ways through a network that stands in a file. Asks no node.</summary>
internal static class MeshSolveCommand
{
    private static readonly Argument<string> Matrix = new("FILE")
    {
        Description = "The cost matrix: a header such as 'X 1 2 3', then one row of costs per node, with 'Inf' for no link; - for "
            + "standard input.",
    };

    public static Command Build()
    {
        var command = new Command("solve", "Compute the shortest paths for a cost matrix. It needs no running node.")
        {
            Matrix,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak mesh solve costs.txt");
        command.SetAction(async (arguments, cancellation) =>
        {
            var solved = new SolvedMatrix(CostMatrix.Parse(await TextInput.ReadAsync(arguments.GetValue(Matrix), "the costs", cancellation)));
            arguments.InvocationConfiguration.Output.WriteLine(arguments.GetValue(LocalNode.Json) ? solved.ToJson().ToJsonString() : solved.ToText());
            return 0;
        });
        return command;
    }
}
