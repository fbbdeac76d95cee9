using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>Signs and verifies an <see cref="Expulsion"/>.</summary>
internal static class Expulsions
{
    /// <summary>The signature by a CA's certificate that has its private key.</summary>
    public static byte[] Sign(X509Certificate2 authority, string server, ulong raftId)
    {
        using ECDsa key = authority.GetECDsaPrivateKey() ?? throw new OperatorException("The CA's key is not an ECDSA key.");
        return key.SignData(Statement(server, raftId), HashAlgorithmName.SHA256);
    }

    /// <summary>The voters whom none of the rosters shows to be expelled by a CA of the file.</summary>
    public static KnownVoter[] Remaining(IEnumerable<KnownVoter> voters, Roster[] rosters, string authorityFile) =>
        [
            .. voters.Where(voter =>
                !rosters
                    .SelectMany(roster => roster.Expulsions)
                    .Any(one => (one.Server, one.RaftId) == (voter.Name, voter.RaftId) && IsSigned(one, authorityFile))
            ),
        ];

    private static bool IsSigned(Expulsion expulsion, string authorityFile)
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPemFile(authorityFile);
        return authorities.Any(authority =>
        {
            using ECDsa? key = authority.GetECDsaPublicKey();
            return key?.VerifyData(Statement(expulsion.Server, expulsion.RaftId), expulsion.Signature.Span, HashAlgorithmName.SHA256)
                is true;
        });
    }

    // A name can be used again, but a Raft ID cannot.
    private static byte[] Statement(string server, ulong raftId) => Encoding.UTF8.GetBytes($"nexaloak expels {server} {raftId}");
}
