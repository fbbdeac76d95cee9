using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

public sealed class SampleSettingsTests
{
    [TestCase("docs/samples/KeyValue", "KeyValue", 16)]
    public void A_node_leaves_memory_and_processors_to_others(string project, string program, int gen0MiB) =>
        RuntimeSettings.AssertSuitSmallServers(project, program, gen0MiB);
}
