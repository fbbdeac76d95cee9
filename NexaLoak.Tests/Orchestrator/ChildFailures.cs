using System.Runtime.CompilerServices;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Records the failures of engines and other children that the product's code starts in the test process.</summary>
internal static class ChildFailures
{
    [ModuleInitializer]
    internal static void Watch() =>
        ChildProcess.Failed += failure => ProcessFailuresAttribute.Record(ProcessFailuresAttribute.CurrentOwner, failure);
}
