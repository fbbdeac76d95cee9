using System.Runtime.CompilerServices;

namespace Raft.Core.Storage.Conformance;

/// <summary>One conformance test, which checks that a storage follows a rule.</summary>
public sealed class StorageCheck
{
    private readonly Func<StorageTrial, Task> _body;
    private readonly bool _needsCrash;

    internal StorageCheck(string name, StorageRule rule, Func<StorageTrial, Task> body, bool needsCrash = false)
    {
        Name = name;
        Rule = rule;
        _body = body;
        _needsCrash = needsCrash;
    }

    /// <summary>A sentence that states the required behaviour. It is unique among the checks.</summary>
    public string Name { get; }

    /// <summary>The rule that this check tests. The check may also detect a violation of another rule.</summary>
    public StorageRule Rule { get; }

    /// <summary>Runs this check against a storage, and closes the storage afterwards.</summary>
    /// <param name="storage">Describes how to open the storage.</param>
    /// <param name="cancellationToken">Cancels waiting for the storage.</param>
    /// <exception cref="ArgumentException">The check requires <see cref="StorageUnderTest.Crash"/>, which is not set.</exception>
    /// <exception cref="StorageConformanceException">The storage violates a rule.</exception>
    public async Task RunAsync(StorageUnderTest storage, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(storage);
        if (_needsCrash && storage.Crash is null)
        {
            throw new ArgumentException($"\"{Name}\" needs {nameof(StorageUnderTest)}.{nameof(StorageUnderTest.Crash)}.", nameof(storage));
        }

        var trial = new StorageTrial(storage, cancellationToken);
        await using ConfiguredAsyncDisposable closing = trial.ConfigureAwait(false);
        try
        {
            await _body(trial).ConfigureAwait(false);
            await trial.CloseAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is not StorageConformanceException && !cancellationToken.IsCancellationRequested)
        {
            throw new StorageConformanceException(Rule, "no exception", $"{e.GetType().Name} ({e.Message})", e);
        }
    }

    /// <summary>Returns the check's name, for display in test lists.</summary>
    public override string ToString() => Name;
}
