using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Reads a document that the fleet keeps sealed for its voters, anew whenever it changes. Thread-safe.</summary>
/// <typeparam name="T">What the document says.</typeparam>
/// <param name="name">Name of the secret that holds it.</param>
/// <param name="none">What holds without a document.</param>
/// <param name="secrets">The fleet's secrets.</param>
/// <param name="state">What the fleet knows.</param>
internal abstract class SecretDocument<T>(string name, T none, IFleetSecrets secrets, FleetState state) : ISecretDocument
    where T : class
{
    private volatile Known _known = new(null, none);

    /// <inheritdoc/>
    public string SecretName => name;

    /// <summary>Whether this server can say what holds. One that has just come to vote gets the key a moment later.</summary>
    public bool IsKnown => !state.View.Fleet.Secrets.Secrets.ContainsKey(name) || secrets.Read(name) is not null;

    /// <summary>What holds as of now.</summary>
    public T Current
    {
        get
        {
            string? text = secrets.Read(name);
            if (text != _known.Text)
            {
                _known = Parse(text);
                if (_known.Error is { } error)
                {
                    OnUnusable(error.Message);
                }
            }

            return _known.Content;
        }
    }

    /// <summary>Why the document could not be used when <see cref="Current"/> was last read; <c>null</c> if it could.</summary>
    public OperatorException? Error => _known.Error;

    /// <summary>The stored text, for a change of a part of it; <c>null</c> for none.</summary>
    /// <exception cref="OperatorException">This server cannot decrypt it yet.</exception>
    public string? RequireText() =>
        IsKnown
            ? secrets.Read(name)
            : throw OperatorException.Unavailable("This voter cannot read the fleet's secrets yet. Try again, or see 'nexaloak status'.");

    /// <inheritdoc/>
    public string? FindError(string text) => Parse(text).Error?.Message;

    /// <summary>Reads a document.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    protected abstract T Read(string text);

    /// <summary>Told that the document can't be used, once for each.</summary>
    protected abstract void OnUnusable(string reason);

    // The command that sets it has checked it. Somebody may have set the secret by hand.
    private Known Parse(string? text)
    {
        try
        {
            return new Known(text, string.IsNullOrEmpty(text) ? none : Read(text));
        }
        catch (OperatorException error)
        {
            return new Known(text, none, error);
        }
    }

    private sealed record Known(string? Text, T Content, OperatorException? Error = null);
}
