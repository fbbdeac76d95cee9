using System.CommandLine;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Doctor;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak doctor</c>: looks for what operators get wrong.</summary>
internal static class DoctorCommand
{
    private const int SomethingWrong = 1;
    private const int NameWidth = 13;

    private static readonly Option<bool> Json = new("--json") { Description = "Print one JSON object instead of text." };

    public static Command Build()
    {
        var command = new Command(
            "doctor",
            "Show the running node's findings, and check what a node cannot see on its server. It changes nothing. "
                + "Exit codes: 0 if no check fails, otherwise 1.")
        {
            LocalNode.Config, Json,
        };
        command.WithExamples("nexaloak doctor");
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        Patient patient = await Patient.MeetAsync(LocalNode.Read(arguments), cancellationToken);
        IReadOnlyList<(string Check, Finding Finding)> findings = await Examination.RunAsync(patient, TimeProvider.System, cancellationToken);
        bool isWell = findings.All(each => each.Finding.State is not FindingState.Wrong);
        TextWriter output = arguments.InvocationConfiguration.Output;
        if (arguments.GetValue(Json))
        {
            output.WriteLine(AsJson(isWell, findings).ToJsonString());
        }
        else
        {
            foreach ((string check, Finding finding) in findings)
            {
                foreach (Finding part in finding.Parts.DefaultIfEmpty(finding))
                {
                    output.WriteLine($"{Word(part.State),-7}{check.PadRight(NameWidth)}{part.Text.ReplaceLineEndings(" ")}");
                }
            }
        }

        return isWell ? 0 : SomethingWrong;
    }

    private static JsonObject AsJson(bool isWell, IEnumerable<(string Check, Finding Finding)> findings)
    {
        // Scripts look for these checks, which the status replaces on a running node.
        var aliases = from one in findings
                      where one.Check == "status"
                      from name in (string[])["domain", "vpn"]
                      select (Check: name, one.Finding);
        IEnumerable<JsonObject> checks = findings.Concat(aliases).Select(
            each => new JsonObject { ["check"] = each.Check, ["state"] = Word(each.Finding.State), ["text"] = each.Finding.Text });
        return new JsonObject { ["well"] = isWell, ["checks"] = new JsonArray([.. checks]) };
    }

    private static string Word(FindingState state) => state switch
    {
        FindingState.Ok => "ok",
        FindingState.Hint => "hint",
        _ => "wrong",
    };
}
