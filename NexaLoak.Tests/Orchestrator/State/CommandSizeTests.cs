using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>The fleet's limits against those of the Raft libraries.</summary>
public sealed class CommandSizeTests
{
    [Test]
    public void The_largest_commands_of_a_fleet_fit_with_the_defaults()
    {
        string name = new('n', FleetLimits.NameLength);
        var domain = new Command
        {
            Term = ulong.MaxValue,
            ReportDomain = new ReportDomain
            {
                Listing = new DomainListing(),
                Error = Text(),
                Frozen = Text(),
            },
        };
        domain.ReportDomain.Listing.Published.AddRange(
            Enumerable.Repeat(
                new PublishedRecord
                {
                    Address = "255.255.255.255",
                    Node = name,
                    Term = ulong.MaxValue,
                },
                FleetLimits.PublishedAddresses
            )
        );
        var health = new Command { Term = ulong.MaxValue, ReportHealth = new ReportHealth() };
        var sighting = new ServiceSighting
        {
            Target = name,
            State = (ServiceState)int.MaxValue,
            SinceUnixMs = long.MaxValue,
        };
        health.ReportHealth.Sightings.AddRange(Enumerable.Repeat(sighting, FleetLimits.SightingsPerReport));

        int most = Math.Min(new RaftOptions().MaxEntryBytes, new FasterStorageOptions { Directory = "data" }.MaxPayloadBytes);
        Assert.That(domain.CalculateSize(), Is.LessThan(most));
        Assert.That(health.CalculateSize(), Is.LessThan(most));

        static string Text() => new('€', FleetLimits.TextLength);
    }
}
