using System.Buffers.Binary;
using System.Security.Cryptography;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>
/// What somebody wants of the fleet, for as long as it is carried out. Whatever commands that takes carry his name, and ids by which the fleet knows them when the whole errand is
/// done once more.
/// </summary>
/// <param name="author">Who.</param>
/// <param name="action">What, as the API words it.</param>
/// <param name="id">Random, or made of what must not be done twice.</param>
internal sealed class Errand(string author, string action, byte[] id)
{
    private const int IdBytes = 16;
    private static readonly AsyncLocal<Errand?> _current = new();

    private int _commands;

    /// <summary>The one that is being run; <c>null</c> for what the fleet does by itself.</summary>
    public static Errand? Current => _current.Value;

    /// <summary>Who.</summary>
    public string Author => author;

    /// <summary>What.</summary>
    public string Action => action;

    /// <summary>The error for a repeated request that creates a credential: the fleet has stored only the first one.</summary>
    public static OperatorException Repeated(string credential) => new(
        $"An earlier request with this Idempotency-Key already created the {credential}, which can't be shown again. "
        + "If its response was lost, repeat the request with a new key.");

    /// <summary>Id of the next command.</summary>
    public byte[] NextId()
    {
        Span<byte> seed = stackalloc byte[id.Length + sizeof(int)];
        id.CopyTo(seed);
        BinaryPrimitives.WriteInt32BigEndian(seed[id.Length..], Interlocked.Increment(ref _commands));
        return SHA256.HashData(seed)[..IdBytes];
    }

    /// <summary>Runs it.</summary>
    public async Task RunAsync(Func<Task> work)
    {
        _current.Value = this;
        await work().ConfigureAwait(false);
    }
}
