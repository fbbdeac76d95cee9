using System.CommandLine;
using System.ComponentModel;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own;
using NexaLoak.Benchmarks.Cluster.Own.Node;
using NexaLoak.Benchmarks.Cluster.Peers;
using NexaLoak.Benchmarks.Cluster.Reports;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Benchmarks.Cluster;

/// <summary>
/// Clusters of three nodes, ours and others', by turns in one run, so that the ratios do not depend on the machine. <c>cluster --help</c> shows the options.
/// </summary>
internal static class ClusterBenchmark
{
    private const int UsageError = 2;

    public static async Task<int> RunAsync(string[] args)
    {
        if (args is ["node", ..])
        {
            return await OwnNode.RunAsync(args[1..]);
        }

        ParseResult parsed = ClusterCommand.Create(MeasureAsync).Parse(args);
        if (parsed.Errors.Count == 0)
        {
            return await parsed.InvokeAsync();
        }

        foreach (var error in parsed.Errors)
        {
            await Console.Error.WriteLineAsync($"cluster: {error.Message}");
        }

        return UsageError;
    }

    private static async Task<int> MeasureAsync(ClusterOptions options)
    {
        try
        {
            if (options.Picture is not null && !options.Rows.Any(static row => row.IsThroughput))
            {
                throw new OperatorException("--picture draws throughput. Add 'writes', 'reads' or 'service' to --rows.");
            }

            foreach (string file in new[] { options.Csv, options.Markdown, options.Picture }.OfType<string>())
            {
                // What can't be written is told now, and not after minutes.
                await new FileStream(file, FileMode.OpenOrCreate, FileAccess.Write).DisposeAsync();
            }

            await using var scratch = new ScratchFolder();
            RequireDisk(scratch.Path);

            ISystem[] systems = [.. await OwnSystem.PrepareAsync(options), .. await PeerCatalog.PrepareAsync(options)];

            // An interrupted run keeps the samples that it has.
            await using TextWriter csv = options.Csv is null ? TextWriter.Null : new StreamWriter(options.Csv) { AutoFlush = true };
            await csv.WriteLineAsync(SampleFile.Head);
            var measurement = new Measurement(options, systems, scratch.Path, sample => csv.WriteLine(SampleFile.Line(sample)));
            Comparison[] rows = Comparison.Of(await measurement.RunAsync());
            ResultTable.Print(systems, rows);
            Console.Write($"\n{MarkdownTable.Write(rows)}");
            if (options.Markdown is { } markdown)
            {
                await File.WriteAllTextAsync(markdown, MarkdownTable.Write(rows));
            }

            if (options.Picture is { } picture)
            {
                await File.WriteAllTextAsync(picture, ResultPicture.Draw(rows));
            }

            return measurement.Failures == 0
                ? 0
                : throw new OperatorException($"{measurement.Failures} measurements failed and are missing. The causes are above.");
        }
        catch (Exception e) when (e is OperatorException or PeerMissingException or IOException or UnauthorizedAccessException or Win32Exception)
        {
            await Console.Error.WriteLineAsync($"cluster: {e.Message}");
            return 1;
        }
    }

    /// <summary>Syncs cost nothing in memory, and nothing that is measured there holds on a server.</summary>
    private static void RequireDisk(string folder)
    {
        string format = new DriveInfo(folder).DriveFormat;
        if (format is "tmpfs" or "ramfs")
        {
            throw new OperatorException($"{folder} is in memory ({format}), where syncs cost nothing. Set TMPDIR to a folder on a disk.");
        }
    }
}
