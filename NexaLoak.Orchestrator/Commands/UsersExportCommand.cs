using System.CommandLine;
using System.Text;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak users export</c>.</summary>
internal static class UsersExportCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    private static readonly Argument<string?> Target = new("FILE")
    {
        Description = "The file to write. Default: standard output.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<bool> Csv = new("--csv")
    {
        Description = "Write a table for spreadsheets. This is the default for a FILE that ends in .csv.",
    };

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new Command("export", "Export all users as JSON that 'users import' reads, or as CSV.")
        {
            Target,
            Csv,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.SetAction(RunAsync);
        return command.WithExamples("nexaloak users export users.json", "nexaloak users export users.csv");
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using OperatorClient node = LocalNode.Connect(arguments, Timeout);
        string file = arguments.GetValue(Target) ?? "-";
        bool isCsv = arguments.GetValue(Csv) || (!node.WantsJson && file.EndsWith(".csv", StringComparison.OrdinalIgnoreCase));
        byte[] content = await node.GetBytesAsync($"{ApiV2.Prefix}/user-exports/{(isCsv ? "csv" : "json")}", cancellationToken);
        if (file is "-" or "/dev/stdout")
        {
            arguments.InvocationConfiguration.Output.Write(Encoding.UTF8.GetString(content));
            return 0;
        }

        try
        {
            PrivateFile.Replace(Path.GetFullPath(file), content);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new OperatorException($"Cannot write {file}: {error.Message} Choose another path.", error);
        }

        arguments.InvocationConfiguration.Error.WriteLine($"Exported the users to {file}. It has their credentials, so keep it private.");
        return 0;
    }
}
