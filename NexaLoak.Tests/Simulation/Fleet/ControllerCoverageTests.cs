using System.Reflection;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Hosting;
using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Fleet;

internal sealed class ControllerCoverageTests
{
    [Test]
    public void Every_leader_controller_runs_but_the_one_that_only_logs()
    {
        using var world = new World(new FleetScenario(Seed: 1, Days: 1, Servers: 1));
        Server voter = world.AddServer();
        voter.Found(raftId: 1);
        voter.Start();
        IEnumerable<Type> all = typeof(FeatureModules)
            .Assembly.GetReferencedAssemblies()
            .Where(name => name.Name!.StartsWith("NexaLoak", StringComparison.Ordinal))
            .Select(Assembly.Load)
            .Append(typeof(FeatureModules).Assembly)
            .SelectMany(assembly => assembly.GetTypes())
            .Where(type => type.IsSubclassOf(typeof(LeaderController)) && !type.IsAbstract);

        Type[] missing = [.. all.Except(voter.Process!.Controllers.Select(controller => controller.GetType()))];

        Assert.That(missing, Is.EqualTo(new[] { typeof(FleetReporter) }));
        Assert.That(missing, Is.SubsetOf(ExemptControllers.Reasons.Keys));
    }
}
