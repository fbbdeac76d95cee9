using NexaLoak.Benchmarks.Cluster.Peers.DotNext;
using NexaLoak.Benchmarks.Cluster.Workload;

var arguments = NodeArguments.Read(args);
await NodeCommands.ServeAsync(await Task.WhenAll(arguments.Ids.Select(id => DotNextNode.StartAsync(id, arguments))));
