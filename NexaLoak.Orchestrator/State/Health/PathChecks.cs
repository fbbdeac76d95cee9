namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Names the check of a client path, which takes the place of the inbound's name in results and faults.</summary>
internal static class PathChecks
{
    private const string Separator = ", path ";

    public static string NameOf(string inbound, int number) => $"{inbound}{Separator}{number}";

    /// <summary>Whether a check concerns a path after an inbound's first. The inbound's users do not depend on such a path.</summary>
    public static bool IsFurther(string check) =>
        check.Contains(Separator, StringComparison.Ordinal) && !check.EndsWith(NameOf("", 1), StringComparison.Ordinal);

    /// <summary>Whether a fault concerns a path. Inbounds are judged first, so the cause then lies outside the engine.</summary>
    public static bool Concern(CheckFault fault) => fault.Detail.Contains(Separator, StringComparison.Ordinal);
}
