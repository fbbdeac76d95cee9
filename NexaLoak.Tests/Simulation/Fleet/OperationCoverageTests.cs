using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Fleet;

[Platform("Linux")]
[Slow]
internal sealed class OperationCoverageTests
{
    [Test]
    [Long]
    public async Task Every_write_of_the_API_is_either_drawn_or_exempt()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();

        Assert.That(
            DrawnOperations.All.Select(operation => operation.Id).Concat(ExemptOperations.All.Select(exempt => exempt.Id)),
            Is.EquivalentTo(fleet.Operations.Where(operation => operation.IsWrite).Select(operation => operation.Id)),
            $"Add a new operation to {nameof(DrawnOperations)}, or to {nameof(ExemptOperations)} with a reason."
        );
    }
}
