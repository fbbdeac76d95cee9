using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>Reads the fleet's secrets on a server that votes, and seals new ones. In clear they are in its memory only. Thread-safe.</summary>
internal sealed class SecretStore(FleetState state, SealKey sealKey, NodeDescription self) : IDomainCertificate, IRevisionSecrets, IStateKeyBoxes
{
    private StateKey? _key;

    /// <inheritdoc/>
    public string Pem => ReadOn(state.View.Fleet, SecretNames.DomainTls, self.Name);

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, string> On(string server, FleetData? fleet = null)
    {
        fleet ??= state.View.Fleet;
        return RevisionSecrets.Delivered(fleet).Select(name => KeyValuePair.Create(name, ReadOn(fleet, name, server)))
            .Where(secret => secret.Value.Length > 0).ToDictionary();
    }

    /// <summary>The public key that this server's boxes must be sealed for.</summary>
    public ByteString SealKey { get; } = ByteString.CopyFrom(sealKey.Public);

    /// <summary>The state key; <c>null</c> while this server has no box that it can open.</summary>
    public StateKey? KeyIn(FleetSecrets secrets)
    {
        StateKey? known = Volatile.Read(ref _key);
        if (known?.Number == secrets.KeyNumber)
        {
            return known;
        }

        if (!secrets.Boxes.TryGetValue(self.Name, out KeyBox? box))
        {
            return null;
        }

        try
        {
            var key = StateKey.Open(secrets.KeyNumber, box.Box.Span, sealKey.Private, self.Cluster, self.Name);
            Volatile.Write(ref _key, key);
            return key;
        }
        catch (CryptographicException)
        {
            // Made for a key that this server had before it lost its disk. The leader makes another box.
            return null;
        }
    }

    /// <summary>A secret; <c>null</c> when there is none, or this server can't read it.</summary>
    public string? Read(string name) => Read(state.View.Fleet.Secrets, name);

    /// <summary>Whether the fleet stores a secret, even if this server cannot read it.</summary>
    public bool Has(string name) => state.View.Fleet.Secrets.Secrets.ContainsKey(name);

    private string ReadOn(FleetData fleet, string name, string server) => Read(fleet.Secrets, RevisionSecrets.On(fleet, name, server)) ?? "";

    private string? Read(FleetSecrets secrets, string name)
    {
        return secrets.Secrets.TryGetValue(name, out SealedSecret? secret) && KeyIn(secrets) is { } key
            ? Encoding.UTF8.GetString(key.Unseal(secret.Sealed.Span, self.Cluster, name))
            : null;
    }

    /// <summary>Seals all secrets anew.</summary>
    /// <exception cref="CryptographicException">One can't be read.</exception>
    public IEnumerable<(string Name, ByteString Sealed)> Reseal(FleetSecrets secrets, StateKey current, StateKey next) => secrets.Secrets.Select(secret =>
        (secret.Key, ByteString.CopyFrom(next.Seal(current.Unseal(secret.Value.Sealed.Span, self.Cluster, secret.Key), self.Cluster, secret.Key))));

    /// <summary>The state key in a box for a server.</summary>
    public ByteString BoxFor(StateKey key, string server, ByteString serverKey) => ByteString.CopyFrom(key.BoxFor(serverKey.Span, self.Cluster, server));

    /// <inheritdoc/>
    public ByteString BoxFor(string recipient, ByteString key) => KeyIn(state.View.Fleet.Secrets) is { } own ? BoxFor(own, recipient, key) : ByteString.Empty;

    /// <summary>Seals a new secret; <c>null</c> while this server has no state key.</summary>
    public (ulong KeyNumber, ByteString Sealed)? Seal(string name, string text) => KeyIn(state.View.Fleet.Secrets) is { } key
        ? (key.Number, ByteString.CopyFrom(key.Seal(Encoding.UTF8.GetBytes(text), self.Cluster, name)))
        : null;
}
