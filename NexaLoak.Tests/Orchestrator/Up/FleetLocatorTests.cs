using System.Net;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up;
using NexaLoak.Orchestrator.Up.Preflight;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary><c>nexaloak up</c> finds a fleet's files after the fleet has moved to another name.</summary>
public sealed class FleetLocatorTests
{
    [Test]
    public void A_fleet_is_found_by_its_cluster_or_its_directory_and_never_by_chance()
    {
        using var temp = new TempDirectory();
        FleetProfile[] profiles = [Create("other.example.net"), Create("old.example.com")];
        FleetProfile moved = profiles[1];
        string cluster = new FleetDirectory(moved.FleetDirectory!).Read()!.Cluster;
        var request = new UpRequest([], "new.example.org");

        (FleetDirectory directory, FleetProfile? profile) = FleetLocator.Find(request, [null, cluster], profiles);
        Assert.That((directory.Location, profile), Is.EqualTo((moved.FleetDirectory, moved)));
        Assert.That(FleetLocator.Find(request with { Directory = moved.FleetDirectory }, [], profiles).Profile, Is.SameAs(moved));

        (directory, profile) = FleetLocator.Find(request, ["nl-unknown"], profiles);
        Assert.That((Path.GetFileName(directory.Location), profile), Is.EqualTo((request.Domain, (FleetProfile?)null)));
        Assert.That(FleetLocator.Find(request with { Directory = Path.Combine(temp.Path, "new") }, [cluster], profiles).Profile, Is.Null);

        FleetProfile Create(string domain)
        {
            var created = new FleetDirectory(Path.Combine(temp.Path, domain));
            created.Create(domain, domain[(domain.IndexOf('.', StringComparison.Ordinal) + 1)..], IPAddress.Parse("203.0.113.1"));
            return new FleetProfile(domain, [], created.Location);
        }
    }
}
