using FsCheck;
using FsCheck.Fluent;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Reports of end-to-end checks and verdicts on them, valid and invalid.</summary>
internal static class CheckCommandGenerator
{
    public static Gen<Command> Checks() =>
        from name in Gen.Elements("n1", "n2", "n3", "")
        from stage in Gen.Choose(0, 10).Select(number => (CheckStage)number)
        from detail in Gen.Elements("", "some text", "some text", "two\nlines")
        from kind in Gen.Choose(0, 4)
        let result = new CheckResultRecord
        {
            Inbound = name,
            Target = "http://target.test/",
            Stage = stage,
            Detail = detail,
        }
        select kind == 4 ? new Command { ReportOverload = new() { IsOverloaded = detail.Length > 0 } }
        : kind == 0
            ? new Command
            {
                JudgeChecks = new JudgeChecks
                {
                    Name = name,
                    Stage = stage,
                    Detail = detail,
                },
            }
        : new Command
        {
            ReportChecks = new ReportChecks { IsInconclusive = kind == 1, Results = { result } },
        };
}
