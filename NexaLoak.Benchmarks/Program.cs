using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Running;
using NexaLoak.Benchmarks.Blocks;
using NexaLoak.Benchmarks.Checking;
using NexaLoak.Benchmarks.Cluster;
using NexaLoak.Benchmarks.Consensus;
using NexaLoak.Benchmarks.Engines;
using NexaLoak.Benchmarks.Fleet;
using NexaLoak.Benchmarks.Fleet.Scale;
using NexaLoak.Benchmarks.Groups;
using NexaLoak.Benchmarks.Growth;
using NexaLoak.Benchmarks.Links;
using NexaLoak.Benchmarks.Minority;
using NexaLoak.Benchmarks.Phones;
using NexaLoak.Benchmarks.Servers;
using NexaLoak.Benchmarks.Storage;
using NexaLoak.Benchmarks.Transfers;

if (args is ["cluster", ..])
{
    return await ClusterBenchmark.RunAsync(args[1..]);
}

if (args is ["core", ..])
{
    return await CoreFigures.RunAsync(args[1..]);
}

if (args is ["fleet", ..])
{
    return await FleetFigures.RunAsync(args[1..]);
}

if (args is ["health", ..])
{
    return await HealthFigures.RunAsync(args[1..]);
}

if (args is ["blocks", ..])
{
    return await BlockFigures.RunAsync(args[1..]);
}

if (args is ["server", ..])
{
    return await ServerFigures.RunAsync(args[1..]);
}

if (args is ["phone", ..])
{
    return await PhoneFigures.RunAsync(args[1..]);
}

if (args is ["state"])
{
    return StateFigures.Run();
}

if (args is ["door", ..])
{
    return await DoorFigures.RunAsync(args[1..]);
}

if (args is ["engine"])
{
    return await EngineFigures.RunAsync();
}

if (args is ["scale", ..])
{
    return await ScaleFigures.RunAsync(args[1..]);
}

if (args is ["users", ..])
{
    return await UserFigures.RunAsync(args[1..]);
}

if (args is ["connections", ..])
{
    return await WatchedConnections.RunAsync(args[1..]);
}

if (args is ["groups", ..])
{
    return await IdleGroups.RunAsync(args[1..]);
}

if (args is ["durable-groups", ..])
{
    return await DurableGroups.RunAsync(args[1..]);
}

if (args is ["minority", ..])
{
    return await MinorityLoss.RunAsync(args[1..]);
}

if (args is ["checking", ..])
{
    return CheckingTime.Run(args[1..]);
}

if (args is ["storage", ..])
{
    return await StorageFigures.RunAsync(args[1..]);
}

if (args is ["reopen", ..])
{
    return await ReopenFigures.RunAsync(args[1..]);
}

if (args is ["snapshot-transfer", ..])
{
    return await TransferFigures.RunAsync(args[1..]);
}

if (args is ["state-growth", ..])
{
    return await StateGrowth.RunAsync(args[1..]);
}

if (args is ["links"])
{
    return await LinkFigures.RunAsync();
}

RunMicroBenchmarks(args);
return 0;

// On its own, so that the processes of the other benchmarks, which are this program too, do not load BenchmarkDotNet when they start.
// BenchmarkDotNet compiles all referenced projects again, which can take longer than its default of two minutes.
static void RunMicroBenchmarks(string[] args) => BenchmarkSwitcher.FromAssembly(typeof(CoreReplication).Assembly)
    .Run(args, ManualConfig.Create(DefaultConfig.Instance).WithBuildTimeout(TimeSpan.FromMinutes(20)));
