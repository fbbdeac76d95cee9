namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>The result of reading back a sample of keys.</summary>
/// <param name="Keys">How many were read.</param>
/// <param name="Wrong">How many of them lack the value that was last acknowledged.</param>
internal sealed record Verification(int Keys, int Wrong)
{
    public Verification Add(bool isCorrect) => new(Keys + 1, isCorrect ? Wrong : Wrong + 1);

    /// <exception cref="InvalidDataException">A value is wrong, or none was read.</exception>
    public void RequireSuccess(string system)
    {
        if (Keys == 0 || Wrong > 0)
        {
            throw new InvalidDataException($"{system} has the last acknowledged value in only {Keys - Wrong} of {Keys} sampled keys.");
        }
    }
}
