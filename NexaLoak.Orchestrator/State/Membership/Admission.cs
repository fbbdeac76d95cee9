using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>An operator's word that a server may vote.</summary>
/// <param name="Certificate">The certificate that the Raft port accepts, in PEM.</param>
/// <param name="Revocation">What locks out its holder once it is published, in PEM.</param>
internal sealed record Admission(string Certificate, string Revocation)
{
    /// <summary>What a snapshot holds of it.</summary>
    public AdmissionRecord ToRecord(string node) => new() { Node = node, Certificate = Certificate, Revocation = Revocation };

    /// <summary>The admission that <see cref="ToRecord"/> was called on.</summary>
    public static Admission From(AdmissionRecord record) => new(record.Certificate, record.Revocation);
}
