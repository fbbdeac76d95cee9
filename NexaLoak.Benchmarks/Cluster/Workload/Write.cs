using System.Globalization;

namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>A value for a key. No two writes of a run have the same <paramref name="Number"/>, so each changes its key.</summary>
internal readonly record struct Write(int Key, long Number)
{
    public const int TextLength = 16;

    /// <summary>The key in a typed state or a service.</summary>
    public string Name => NameOf(Key);

    /// <summary>The value in a typed state or a service: 16 hexadecimal digits.</summary>
    public string Text => Number.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The write that creates a key before the measurement.</summary>
    public static Write Initial(int key) => new(key, ~key);

    public static string NameOf(int key) => $"k{key}";
}
