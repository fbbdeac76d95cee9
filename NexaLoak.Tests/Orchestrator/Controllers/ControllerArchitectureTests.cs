using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Hosting;
using NUnit.Framework;
using Raft.Core.Node.Leading;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>No background work of a node bypasses <see cref="Controller"/>.</summary>
[Parallelizable]
internal sealed class ControllerArchitectureTests
{
    private static readonly IReadOnlyList<Type> Types = NodeTypes.All;

    private static readonly Dictionary<string, string> Unsupervised = new()
    {
        [nameof(RaftHostedService)] = "A failure of Raft, its storage or Apply must stop the process.",
        ["GenericWebHostService"] = "A node that cannot listen must not start.",
        ["TelemetryHostedService"] = "OpenTelemetry's start-up hook; it has no loop.",
        [nameof(SystemdNotifier)] = "Start-up and shutdown hooks; it has no loop.",
        [nameof(NetworkCleanup)] = "A shutdown hook that must run after all controllers have stopped.",
    };

    /// <summary>The name of every controller in the program.</summary>
    public static IEnumerable<string> AllControllers =>
        Types.Where(type => type.IsSubclassOf(typeof(Controller)) && !type.IsAbstract).Select(type => type.Name);

    [Test]
    public void Every_background_service_type_is_a_controller_or_has_a_reason()
    {
        IEnumerable<Type> services = Types.Where(type =>
            type.IsAssignableTo(typeof(IHostedService)) && !type.IsAssignableTo(typeof(Controller))
        );
        Assert.That(services.Select(type => type.Name), Is.SubsetOf(Unsupervised.Keys));
        Assert.That(
            Types.Where(type => type.IsSubclassOf(typeof(LeaderWork))).Select(type => type.DeclaringType),
            Is.EqualTo([typeof(LeaderController)])
        );
    }

    [Test]
    public async Task Every_controller_is_registered_where_it_says_it_runs_and_reports_to_the_status()
    {
        Dictionary<string, Placement> voter = await ListAsync(votes: true),
            exit = await ListAsync(votes: false);

        Assert.That(voter.Keys.Union(exit.Keys), Is.EquivalentTo(AllControllers));
        foreach ((string name, Placement placement) in voter.Union(exit))
        {
            Assert.That(voter.ContainsKey(name), Is.EqualTo(placement is not Placement.ExitNodes), $"{name} on a voter");
            Assert.That(exit.ContainsKey(name), Is.EqualTo(placement is Placement.EveryNode or Placement.ExitNodes), $"{name} on an exit");
        }
    }

    private static async Task<Dictionary<string, Placement>> ListAsync(bool votes)
    {
        using var files = new FleetFiles(Alone.Of);
        files.Edit(root =>
        {
            HostedNode.EnableEverything(root, files.Root);

            // The node is never started, so any existing file stands in for HAProxy.
            root["edge"]!["program"] = files.Config;
        });
        NodeConfiguration configuration = NodeConfigurationReader.Read(files.Config);
        Directory.CreateDirectory(files.Data);
        var standing = new Standing(files.Data, votes, configuration.Tls.Certificate);
        await using WebApplication app = NodeServices.Build(configuration, standing, LogFormat.Json);

        IHostedService[] services = [.. app.Services.GetServices<IHostedService>()];
        Assert.That(services.Where(one => one is not Controller).Select(one => one.GetType().Name), Is.SubsetOf(Unsupervised.Keys));
        var controllers = services.OfType<Controller>().ToDictionary(controller => controller.Name, controller => controller.Placement);
        Assert.That(app.Services.GetRequiredService<ControllerRegistry>().All.Keys, Is.EquivalentTo(controllers.Keys));
        return controllers;
    }
}
