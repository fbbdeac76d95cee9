using System.Collections.Immutable;

// Garbage collections interrupt a thread that looks up keys. A corrupted stack ends the process.
string[] keys = [.. Enumerable.Range(0, 1_000).Select(number => $"n{number}")];
ImmutableSortedDictionary<string, string> map = keys.ToImmutableSortedDictionary(key => key, key => key, StringComparer.Ordinal);
Task collections = Task.Run(() =>
{
    for (int count = 0; count < 1_000; count++)
    {
        GC.Collect(0);
        Thread.Sleep(1);
    }
});

int wrong = 0;
while (!collections.IsCompleted)
{
    wrong += keys.Count(key => map.GetValueOrDefault(key) != key);
}

Console.Write($"{wrong} wrong");
