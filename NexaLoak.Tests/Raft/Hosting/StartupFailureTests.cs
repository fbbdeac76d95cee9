using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Tests.Node.Versions;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

/// <summary>The exit code belongs to the whole test process.</summary>
[NonParallelizable]
internal sealed class StartupFailureTests
{
    [Test]
    public async Task A_node_that_fails_during_startup_ends_the_host_in_order()
    {
        await using var applications = new Applications(1, static raft => raft.UseStateMachine<Notes>());
        IHost host = applications.AddWorker(services => services.AddHostedService(all => new Poisoner(all.GetRequiredService<IRaft>())));

        await host.StartAsync();
        await host.WaitForShutdownAsync().WaitAsync(Eventually.Limit);
        (int code, Environment.ExitCode) = (Environment.ExitCode, 0);

        Assert.That(code, Is.EqualTo(1));
    }

    private sealed class Poisoner(IRaft raft) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            Environment.ExitCode = 0;
            await raft.WhenReadyAsync(cancellationToken);
            raft.TryForward("?"u8.ToArray());
            await Eventually.Holds(static () => Environment.ExitCode == 1, "the node's failure is handled");
            await Task.Yield();
            cancellationToken.ThrowIfCancellationRequested();
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
