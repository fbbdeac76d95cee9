using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Providers.Shell;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>
/// The keys by which new servers are set up. All are made of one secret of the fleet and the order's id, so that the next leader has them too, and none is kept anywhere.
/// </summary>
internal sealed class SetUpKeys(IFleetSecrets secrets)
{
    private const int SecretBytes = 32;

    /// <summary>Whether this server can make keys.</summary>
    public bool AreThere => secrets.Read(SecretNames.SetUp) is not null;

    /// <summary>Gives the fleet the secret. For the leader, when there is none, or somebody else knows it.</summary>
    /// <exception cref="OperatorException">The fleet does not take it.</exception>
    public Task CreateAsync(CancellationToken cancellationToken) =>
        secrets.SetAsync(SecretNames.SetUp, RandomNumberGenerator.GetHexString(SecretBytes * 2, lowercase: true), "the fleet", cancellationToken);

    /// <summary>The key by which a server is recognised.</summary>
    public SshKey HostKeyOf(string order) => new(Derive(order, "host", SecretBytes));

    /// <summary>The key by which it lets the leader in.</summary>
    public SshKey LoginKeyOf(string order) => new(Derive(order, "login", SecretBytes));

    /// <summary>The secret by which it joins the fleet.</summary>
    public byte[] JoinSecretOf(string order) => Derive(order, "join", JoinToken.SecretBytes);

    private byte[] Derive(string order, string use, int bytes)
    {
        string secret = secrets.Read(SecretNames.SetUp) ?? throw new OperatorException("This server can't read the fleet's secrets yet.");
        return HKDF.DeriveKey(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret), bytes, info: Encoding.UTF8.GetBytes($"nexaloak {use} {order}"));
    }
}
