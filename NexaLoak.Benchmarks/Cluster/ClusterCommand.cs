using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using NexaLoak.Benchmarks.Cluster.Own;
using NexaLoak.Benchmarks.Cluster.Peers;

namespace NexaLoak.Benchmarks.Cluster;

/// <summary>The options of <see cref="ClusterBenchmark"/> on the command line.</summary>
internal static class ClusterCommand
{
    public static RootCommand Create(Func<ClusterOptions, Task<int>> run)
    {
        Option<int[]> payload = Numbers("--payload", "Bytes of a command in the rows 'writes'. 'latency' uses the first value.", 1, 1 << 20, 16, 1024);
        Option<int[]> inFlight = Numbers("--inflight", "Concurrent requests in the rows 'writes'. Reads use the middle value.", 1, 10_000, 1, 64, 256);
        Option<int[]> processes = Numbers("--processes", "In how many processes the three nodes run: 3, or 1, or 3,1 for both.", 1, 3, 3);
        processes.Validators.Add(static result =>
        {
            if (Items(result).Contains("2"))
            {
                result.AddError("--processes: the three nodes run in 3 processes or in 1.");
            }
        });
        Option<int[]> keys = Numbers("--keys", "Keys in the rows 'typed' and 'typed-service'.", 1, 1_000_000, 10_000, 100_000, 1_000_000);
        Option<int[]> rates = Numbers("--rates", "Writes per second in the rows 'latency'.", 1, 1_000_000, 2_000, 12_000);
        Option<int> rounds = Number("--rounds", "Runs of all selected rows. The results are their medians.", 1, 1000, 3);
        Option<int> seconds = Number("--seconds", "Duration of each measurement.", 1, 3600, 30);
        Option<int> idle = Number("--idle-seconds", "Duration of the row 'idle'. It must include several checksums.", 1, 3600, 300);
        Option<int> trials = Number("--trials", "Silent leader failures per round. A quarter as many leaders are killed.", 1, 1000, 20);
        Option<int> election = Number("--election-timeout", "Minimum election timeout in the failover rows, in ms.", 50, 60_000, 150);
        Option<string[]> rows = Names("--rows", "Rows to measure", RowCatalog.Names, ["writes", "service"]);
        Option<string[]> peers = Names("--peers", "Systems to compare with", [.. PeerCatalog.Names, "none"], PeerCatalog.Names);
        var reads = new Option<bool>("--reads") { Description = "Add the rows 'reads' and 'leases'." };
        var failOver = new Option<bool>("--failover") { Description = "Add the rows 'failover', which include startup." };
        var full = new Option<bool>("--full") { Description = "Measure all rows but 'leases'. Takes up to two hours by default." };
        var quick = new Option<bool>("--quick") { Description = "One short round of each published kind of row, in a few minutes." };
        var etcd = new Option<FileInfo>("--etcd") { Description = "An etcd binary to use instead of Debian's.", HelpName = "FILE" };
        var goPath = new Option<DirectoryInfo>("--gopath") { Description = "A GOPATH with another hashicorp/raft.", HelpName = "PATH" };
        etcd.AcceptExistingOnly();
        goPath.AcceptExistingOnly();
        var plainText = new Option<bool>("--plain-text") { Description = "Measure ours without TLS too." };
        var jit = new Option<bool>("--jit") { Description = "Run the .NET libraries with the JIT compiler instead of Native AOT." };
        var baseline = new Option<string?>("--baseline")
        {
            Description = "Another checkout to build and measure too, or the folder of a build of this program, which implies --jit.",
            HelpName = "PATH",
        };
        var interleave = new Option<bool>("--interleave")
        {
            Description = "Alternate between the systems four times a second, which shows small differences on a noisy machine.",
        };
        var csv = new Option<string?>("--csv") { Description = "Where to write each measurement.", HelpName = "FILE" };
        var markdown = new Option<string?>("--markdown") { Description = "Where to write the medians as a table in Markdown.", HelpName = "FILE" };
        var picture = new Option<string?>("--picture") { Description = "Where to draw the throughput rows, as SVG.", HelpName = "FILE" };
        var command = new RootCommand("Measures clusters of three nodes, ours and others', by turns.")
        {
            full, quick, rows, reads, failOver, payload, inFlight, processes, keys, rates, rounds, seconds, idle, trials, election,
            peers, etcd, goPath, plainText, jit, baseline, interleave, csv, markdown, picture,
        };
        command.SetAction(parsed =>
        {
            bool few = parsed.GetValue(quick);
            List<string> groups = [.. (few || parsed.GetValue(full)) && IsDefault(rows) ? RowCatalog.Published : parsed.GetValue(rows)!];
            groups.AddRange(parsed.GetValue(reads) ? ["reads", "leases"] : []);
            groups.AddRange(parsed.GetValue(failOver) ? ["failover"] : []);
            if (IsDefault(rows) && !parsed.GetValue(peers)!.Contains("etcd"))
            {
                groups.RemoveAll(static group => group is "service" or "typed-service");
            }

            return run(new ClusterOptions
            {
                Rows = RowCatalog.Select(
                    groups, Of(payload, [16]), Of(inFlight, [1, 64]), Of(processes, [3]), Of(keys, [10_000]), parsed.GetValue(rates)!,
                    parsed.GetValue(full), isQuickRun: few),
                Rounds = Of(rounds, 1),
                Trials = Of(trials, 2),
                ElectionTimeout = TimeSpan.FromMilliseconds(parsed.GetValue(election)),
                Time = TimeSpan.FromSeconds(Of(seconds, 3)),
                IdleTime = TimeSpan.FromSeconds(Of(idle, 3)),
                Peers = parsed.GetValue(peers)!,
                Etcd = parsed.GetValue(etcd)?.FullName,
                GoPath = parsed.GetValue(goPath)?.FullName,
                Jit = parsed.GetValue(jit) || OwnSystem.FindBuild(parsed.GetValue(baseline)) is not null,
                PlainText = parsed.GetValue(plainText),
                Baseline = parsed.GetValue(baseline),
                Interleave = parsed.GetValue(interleave),
                Csv = parsed.GetValue(csv),
                Markdown = parsed.GetValue(markdown),
                Picture = parsed.GetValue(picture),
            });

            // What is asked for by name holds with --quick too.
            T Of<T>(Option<T> option, T whenQuick) => few && IsDefault(option) ? whenQuick : parsed.GetValue(option)!;

            bool IsDefault(Option option) => parsed.GetResult(option) is null or { Implicit: true };
        });
        return command;
    }

    private static Option<int> Number(string name, string description, int least, int most, int otherwise) => new(name)
    {
        Description = description,
        HelpName = "N",
        DefaultValueFactory = _ => otherwise,
        CustomParser = result => Parse(result, result.Tokens[0].Value, least, most),
    };

    private static Option<int[]> Numbers(string name, string description, int least, int most, params int[] otherwise) => new(name)
    {
        Description = description,
        HelpName = "N,…",
        DefaultValueFactory = _ => otherwise,
        CustomParser = result => [.. Items(result).Select(text => Parse(result, text, least, most))],
    };

    private static int Parse(ArgumentResult result, string text, int least, int most)
    {
        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) || number < least || number > most)
        {
            result.AddError($"{((OptionResult)result.Parent!).Option.Name}: '{text}' is not a whole number from {least} to {most}.");
        }

        return number;
    }

    private static Option<string[]> Names(string name, string description, string[] known, string[] otherwise) => new(name)
    {
        Description = $"{description}: any of {string.Join(", ", known)}.",
        HelpName = "NAME,…",
        DefaultValueFactory = _ => otherwise,
        CustomParser = result =>
        {
            string[] names = [.. Items(result)];
            foreach (string unknown in names.Except(known))
            {
                result.AddError($"{name}: '{unknown}' is not one of {string.Join(", ", known)}.");
            }

            return names;
        },
    };

    private static IEnumerable<string> Items(SymbolResult result)
        => result.Tokens.SelectMany(static token => token.Value.Split([',', '|'], StringSplitOptions.TrimEntries));
}
