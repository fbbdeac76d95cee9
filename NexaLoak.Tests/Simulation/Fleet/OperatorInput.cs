namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>What the operator chooses and types for one operation. A third of the words have a typo.</summary>
internal sealed class OperatorInput(int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<string> _entered = [];

    public T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    /// <summary>Like <see cref="Pick"/>, and the timeline shows the choice.</summary>
    public T Choose<T>(params T[] choices) => Enter(Pick(choices));

    /// <summary>One of the words, as the operator types it.</summary>
    public string Type(params string[] words)
    {
        string word = Pick(words);
        int at = _random.Next(word.Length - 1);
        return Enter(
            _random.Next(12) switch
            {
                0 => $"{word[..at]}{word[at + 1]}{word[at]}{word[(at + 2)..]}",
                1 => word.Remove(at, 1),
                2 => $"{char.ToUpperInvariant(word[0])}{word[1..]}",
                3 => $"{word} ",
                _ => word,
            }
        );
    }

    public override string ToString() => string.Join(", ", _entered);

    private T Enter<T>(T value)
    {
        _entered.Add($"'{value}'");
        return value;
    }
}
