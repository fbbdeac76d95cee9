namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>Collects what prevents a run, so that the operator hears of all of it at once.</summary>
internal sealed class Obstacles
{
    /// <summary>Begins a line that belongs to the remedy of the problem before it.</summary>
    public const string Step = "step ";

    private readonly List<OperatorException> _found = [];

    public void Add(string obstacle) => _found.Add(new OperatorException(obstacle));

    /// <summary>Runs a check, and records its refusal.</summary>
    public void Try(Action check)
    {
        try
        {
            check();
        }
        catch (OperatorException refusal)
        {
            _found.Add(refusal);
        }
    }

    /// <summary>The same for a check with a result; <c>null</c> after a refusal.</summary>
    public async Task<T?> TryAsync<T>(Func<Task<T?>> check)
        where T : class
    {
        try
        {
            return await check();
        }
        catch (OperatorException refusal)
        {
            _found.Add(refusal);
            return null;
        }
    }

    /// <exception cref="OperatorException">There is an obstacle.</exception>
    public void RequireNone()
    {
        string[] lines = [.. _found.SelectMany(error => error.Message.Split('\n')).Distinct().Select(UpProgress.Printable)];
        if (lines.Length > 0)
        {
            int count = lines.Count(line => !line.StartsWith(Step, StringComparison.Ordinal));
            string list = string.Join("\n  - ", lines);
            string text = count == 1 ? list : $"{count} problems were found, and nothing was changed:\n  - {list}";
            throw new OperatorException(text, _found[0]) { Error = _found[0].Error };
        }
    }
}
