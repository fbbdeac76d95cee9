using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Jepsen.Checking;
using NexaLoak.Orchestrator.Demo.Jepsen.Checking.Registers;
using NexaLoak.Orchestrator.Demo.Jepsen.Histories;

namespace NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

/// <summary>No acknowledged change is lost: each field of a user is a linearizable register.</summary>
internal static class ChangeCheck
{
    private const long MaxSteps = 5_000_000;
    private const int MaxShown = 6;

    /// <summary>Searches for an order of each field's operations that fits their times and results.</summary>
    public static ChaosVerdict Judge(ChaosHistory history)
    {
        List<string> violations = [];
        foreach (IGrouping<string, UserOperation> field in history.Operations.GroupBy(operation => operation.Key))
        {
            List<UserOperation> operations = Timeline.Sorted(field);
            operations.Insert(0, new UserOperation(operations[0].At - 2, operations[0].At - 1, field.Key, IsWrite: true, 0));
            var register = RegisterHistory.Of(operations.Select(Translate));
            Verdict verdict = RegisterSearch.Run(register, new SearchBudget(MaxSteps));
            if (verdict == Verdict.Invalid)
            {
                IEnumerable<string> example = new CounterExample(new SearchBudget(MaxSteps))
                    .Reduce(register)
                    .Operations.Take(MaxShown)
                    .Select(operation => Describe(operations[(int)operation.Source.Process]));
                violations.Add($"{field.Key} is not linearizable: {string.Join(", ", example)}");
            }
            else if (verdict == Verdict.Unknown)
            {
                violations.Add($"{field.Key} is undecided after {MaxSteps} steps of the search");
            }
        }

        int reads = history.Operations.Count(operation => !operation.IsWrite);
        int unknown = history.Operations.Count(operation => double.IsInfinity(operation.Ended));
        int acknowledged = history.Operations.Count - reads - unknown;
        if (acknowledged == 0 || reads == 0)
        {
            violations.Add("the fleet acknowledged no change or answered no read, so there is nothing to check");
        }

        return new ChaosVerdict(
            "no-acknowledged-change-lost",
            $"{Plural.Of(acknowledged, "acknowledged change")}, {unknown} with unknown outcome, {Plural.Of(reads, "read")}",
            violations
        );
    }

    // The search orders events by their index, which is the time in nanoseconds here.
    private static HistoryOperation Translate(UserOperation operation, int number)
    {
        ClientRequest request = operation.IsWrite ? ClientRequest.Write(operation.Key, operation.Value) : ClientRequest.Read(operation.Key);
        return new HistoryOperation(
            EventAt(operation.At, EventType.Invoke),
            double.IsInfinity(operation.Ended)
                ? null
                : EventAt(operation.Ended, EventType.Ok) with
                {
                    Seen = operation.IsWrite ? null : new NumberValue(operation.Value),
                }
        );

        Jepsen.Histories.ClientEvent EventAt(double seconds, EventType type) =>
            new((long)(seconds * 1e9), (long)(seconds * 1e9), number, type, request);
    }

    private static string Describe(UserOperation operation) =>
        FormattableString.Invariant($"{(operation.IsWrite ? "write" : "read")} {operation.Value} at second {operation.At:0.00}");
}
