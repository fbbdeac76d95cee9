using System.Net;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

internal sealed class ExpulsionsTests
{
    [Test]
    public void Only_the_signature_of_the_CA_for_this_very_voter_counts()
    {
        using var directory = new TempDirectory();
        using ClusterCertificateAuthority own = ClusterCertificateAuthority.Create("c1"),
            other = ClusterCertificateAuthority.Create("c1");
        string file = Path.Combine(directory.Path, "ca.crt");
        File.WriteAllText(file, own.Certificate.ExportCertificatePem());
        KnownVoter[] voters = [.. Enumerable.Range(1, 6).Select(n => new KnownVoter($"n{n}", (ulong)n, new(IPAddress.Loopback, 1)))];
        var roster = new Roster
        {
            Expulsions =
            {
                Of("n1", 1, Expulsions.Sign(own.Certificate, "n1", 1)),
                Of("n2", 2, Expulsions.Sign(other.Certificate, "n2", 2)),
                Of("n3", 3, Expulsions.Sign(own.Certificate, "n1", 1)),
                Of("n4", 9, Expulsions.Sign(own.Certificate, "n4", 9)),
                Of("n5", 5, [1, 2, 3]),
                Of("n6", 6, []),
            },
        };

        Assert.That(Expulsions.Remaining(voters, [new Roster(), roster], file), Is.EqualTo(voters[1..]));
    }

    private static Expulsion Of(string server, ulong raftId, byte[] signature) =>
        new()
        {
            Server = server,
            RaftId = raftId,
            Signature = ByteString.CopyFrom(signature),
        };
}
