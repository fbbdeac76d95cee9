using NexaLoak.Benchmarks.Cluster.Reports;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Benchmarks.Engines;

/// <summary>The CPU time per GiB of the engines on PATH, bare and with a node's config and limits, in turns. <c>engine</c></summary>
internal static class EngineFigures
{
    private const int Rounds = 9;
    private const int WarmUpBytes = 8 << 20;

    public static async Task<int> RunAsync()
    {
        await using var scratch = new ScratchFolder();
        using var launcher = new ChildLauncher();
        using var site = new DownloadSite();
        Console.WriteLine($"Median (least–most) of {Rounds} rounds.\n\n| engine | config | CPU s per GiB | times bare |");
        Console.WriteLine("| --- | --- | --- | --- |");
        int measured = 0;
        foreach (EngineKind kind in Enum.GetValues<EngineKind>())
        {
            Engine engine;
            try
            {
                engine = await EngineFinder.FindAsync(new VpnSettings(443) { Engine = kind }, launcher, CancellationToken.None);
            }
            catch (OperatorException error)
            {
                await Console.Error.WriteLineAsync($"Skipped {kind}: {error.Message}");
                continue;
            }

            string folder = Path.Combine(scratch.Path, $"{kind}");
            await CompareAsync(engine, (index, transport) => new MeasuredEngine(engine, transport, site, launcher, $"{folder}{index}"));
            measured++;
        }

        return measured > 0 ? 0 : 1;
    }

    private static async Task CompareAsync(Engine engine, Func<int, EngineTransport, MeasuredEngine> create)
    {
        (string Name, EngineTransport Transport, int Bytes)[] configs =
            engine.Kind is EngineKind.Xray
                ?
                [
                    ("bare", EngineTransport.Tcp, 1 << 30),
                    ("NexaLoak", EngineTransport.Tcp, 1 << 30),
                    ("NexaLoak without splice", EngineTransport.Tcp, 1 << 30),
                    ("NexaLoak over XHTTP", EngineTransport.Xhttp, 64 << 20),
                    ("NexaLoak over Hysteria2", EngineTransport.Hysteria, 64 << 20),
                ]
                : [("bare", EngineTransport.Tcp, 64 << 20), ("NexaLoak", EngineTransport.Tcp, 64 << 20)];
        string[] names = [.. configs.Select(config => config.Name)];
        List<MeasuredEngine> engines = [];
        try
        {
            for (int index = 0; index < names.Length; index++)
            {
                engines.Add(create(index, configs[index].Transport));
                await engines[index].StartAsync(isBare: index == 0, maySplice: index != 2);
                await engines[index].MeasureAsync(WarmUpBytes);
            }

            double[][] rounds = [.. Enumerable.Range(0, Rounds).Select(_ => new double[names.Length])];
            for (int turn = 0; turn < Rounds * names.Length; turn++)
            {
                // Each round starts with another config.
                int round = turn / names.Length;
                int index = (turn + round) % names.Length;
                rounds[round][index] = await engines[index].MeasureAsync(configs[index].Bytes);
            }

            foreach ((int index, string name) in names.Index())
            {
                string seconds = Spread.Of(rounds.Select(round => round[index])).ToString("0.00");
                string ratio = index == 0 ? "" : Spread.Of(rounds.Select(round => round[index] / round[0])).ToString("0.00");
                Console.WriteLine($"| {engine.Name} | {name} | {seconds} | {ratio} |");
            }
        }
        finally
        {
            foreach (MeasuredEngine one in engines)
            {
                await one.DisposeAsync();
            }
        }
    }
}
