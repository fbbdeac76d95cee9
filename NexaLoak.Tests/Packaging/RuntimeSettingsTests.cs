using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>What the programs ask of .NET's runtime. A property of a project file whose name is misspelt changes nothing, and nobody is told.</summary>
[TestFixture]
[Parallelizable(ParallelScope.All)]
public sealed class RuntimeSettingsTests
{
    [TestCase("NexaLoak.Orchestrator", "nexaloak", 4)]
    public void A_node_leaves_memory_and_processors_to_others(string project, string program, int gen0MiB) =>
        RuntimeSettings.AssertSuitSmallServers(project, program, gen0MiB);
}
