using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

/// <summary>Short ways to set up and read rollouts. Secrets are stored in clear.</summary>
internal static class RolloutLog
{
    /// <summary>What n1 knows as the leader.</summary>
    public static NodeView LeaderView { get; } =
        new()
        {
            Name = "n1",
            Members = ImmutableSortedDictionary.CreateRange([KeyValuePair.Create(1ul, "n1")]),
            NowUnixMs = FleetBuilder.Time,
            Leader = "n1",
            IsFresh = true,
        };

    /// <summary>Healthy, published servers that have not run a template yet.</summary>
    public static FakeLog Create(int servers, Command? agreement = null)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(servers);
        log.Require(agreement ?? FleetBuilder.Agree());
        var listing = new DomainListing();
        listing.Published.AddRange(
            Enumerable
                .Range(1, servers)
                .Select(node => new PublishedRecord
                {
                    Address = FleetBuilder.Address(node),
                    Node = $"n{node}",
                    Term = 1,
                })
        );
        log.Require(new Command { ReportDomain = new ReportDomain { Listing = listing } });
        return log;
    }

    public static void Require(this FakeLog log, Command command, int proposer = 1) =>
        Assert.That(log.Send(command, (ulong)proposer).Reason, Is.Empty);

    public static void SetDocument(this FakeLog log, string text) =>
        log.Require(
            new Command
            {
                SetVpnConfiguration = new SetVpnConfiguration { Document = text, Replaces = log.State.View.Fleet.LatestDocument.Version },
            }
        );

    public static Command SetCertificate(string text, string secret = SecretNames.DomainTls) =>
        new()
        {
            SetSecret = new SetSecret { Name = secret, Sealed = ByteString.CopyFromUtf8(text) },
        };

    public static string CertificateOn(FleetData fleet, string server, string secret = SecretNames.DomainTls) =>
        fleet.Secrets.Secrets.GetValueOrDefault(RevisionSecrets.On(fleet, secret, server))?.Sealed.ToStringUtf8() ?? "";
}
