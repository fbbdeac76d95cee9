using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>The fleet's secrets, sealed with one key, and that key in a box for each server that votes. Nothing here is in clear.</summary>
internal sealed record FleetSecrets
{
    /// <summary>Before the first key.</summary>
    public static FleetSecrets None { get; } = new();

    /// <summary>Grows with each change of a secret or of the key.</summary>
    public ulong Version { get; init; }

    /// <summary>Number of the state key, from 1.</summary>
    public ulong KeyNumber { get; init; }

    /// <summary>The state key for each server that may read the secrets, by its name.</summary>
    public ImmutableSortedDictionary<string, KeyBox> Boxes { get; init; } = ImmutableSortedDictionary.Create<string, KeyBox>(StringComparer.Ordinal);

    /// <summary>The secrets by name.</summary>
    public ImmutableSortedDictionary<string, SealedSecret> Secrets { get; init; } =
        ImmutableSortedDictionary.Create<string, SealedSecret>(StringComparer.Ordinal);

    /// <summary>The next version, with these secrets.</summary>
    public FleetSecrets With(ImmutableSortedDictionary<string, SealedSecret> all) => this with { Version = Version + 1, Secrets = all };

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public SecretsRecord? ToRecord()
    {
        if (Version == 0)
        {
            return null;
        }

        var record = new SecretsRecord { Version = Version, KeyNumber = KeyNumber };
        record.Boxes.AddRange(Boxes.Select(box => box.Value.ToRecord(box.Key)));
        record.Secrets.AddRange(Secrets.Select(secret => secret.Value.ToRecord(secret.Key)));
        return record;
    }

    /// <summary>The secrets that <see cref="ToRecord"/> was called on.</summary>
    public static FleetSecrets From(SecretsRecord? record) => record is null ? None : new FleetSecrets
    {
        Version = record.Version,
        KeyNumber = record.KeyNumber,
        Boxes = None.Boxes.AddRange(record.Boxes.Select(box => KeyValuePair.Create(box.Node, KeyBox.From(box)))),
        Secrets = None.Secrets.AddRange(record.Secrets.Select(secret => KeyValuePair.Create(secret.Name, SealedSecret.From(secret)))),
    };
}
