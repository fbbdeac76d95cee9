using System.Diagnostics;
using System.Globalization;
using NexaLoak.Benchmarks.Storage;

namespace NexaLoak.Benchmarks.Groups;

/// <summary>A <see cref="DurableGroupNode"/> in a process of its own, measured from outside.</summary>
internal sealed class DurableGroupProcess(int id, string directory, string[] addresses) : IAsyncDisposable
{
    private readonly Process _process = Process.Start(
        new ProcessStartInfo(
            "dotnet",
            [typeof(DurableGroups).Assembly.Location, "durable-groups", "node", $"{id}", directory, .. addresses]
        )
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,

            // 4 MiB. By default the CPU's cache decides how much young garbage a process holds, whatever the number of groups.
            Environment = { ["DOTNET_GCgen0size"] = "400000" },
        }
    )!;

    /// <summary>Asks for the number of groups, which is 0 unless all are healthy, and of those that the node leads.</summary>
    /// <param name="growTo">Creates groups first, up to this number.</param>
    public async Task<(int Healthy, int Leading)> AskAsync(int? growTo = null)
    {
        await _process.StandardInput.WriteLineAsync($"{growTo}");
        string line = await _process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException($"Node {id} has ended.");
        int[] numbers = [.. line.Split(' ').Select(static number => int.Parse(number, CultureInfo.InvariantCulture))];
        return (numbers[0], numbers[1]);
    }

    public async Task<DurableGroupFigures> MeasureAsync()
    {
        _process.Refresh();
        string[] threads = [.. Directory.GetDirectories($"/proc/{_process.Id}/task").Select(NameOf)];
        int pool = threads.Count(static name => name == ".NET TP Worker");
        int files = Directory.GetFileSystemEntries($"/proc/{_process.Id}/fd").Length;
        return new(_process.WorkingSet64, await DiskUse.OfAsync(directory), threads.Length - pool, pool, files, (await AskAsync()).Leading);
    }

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    /// <summary>Only pool threads end while the node is idle.</summary>
    private static string NameOf(string task)
    {
        try
        {
            return File.ReadAllText(Path.Combine(task, "comm")).Trim();
        }
        catch (IOException)
        {
            return ".NET TP Worker";
        }
    }
}
