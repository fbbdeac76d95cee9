using System.Net;
using Grpc.Core;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>What the node sees of the engine: its user API, its ports and its load. It always has users while it serves.</summary>
internal sealed class EngineEndpoints(Timeline timeline, Machine machine)
    : IEngineUsers,
        IStepChecks,
        IInboundConnections,
        IEngineConnections
{
    private static readonly TimeSpan StarvedLatency = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(4);

    private CpuTime _cpu;

    public int Pid => 0;

    /// <summary>Accounts for one step of the timeline.</summary>
    public void CountCpuTime() =>
        _cpu = machine.Process is { IsAlive: true, IsHung: false }
            ? new(_cpu.Running + (Timeline.Step / 10), _cpu.Waiting + (machine.LacksCpu ? Timeline.Step : TimeSpan.Zero), TimeSpan.Zero)
            : _cpu;

    public async Task ApplyAsync(UserChange change, TimeSpan timeout, CancellationToken cancellationToken)
    {
        EngineProcess? process = machine.Process;
        if (await CallAsync(timeout, cancellationToken) is var result and not ProbeResult.Success)
        {
            throw new RpcException(
                new Status(result is ProbeResult.Silence ? StatusCode.DeadlineExceeded : StatusCode.Unavailable, "no answer")
            );
        }

        _ = change.Seat is null ? process!.Users.Remove(change.Label) : process!.Users.Add(change.Label);
    }

    /// <summary>Any request to the engine. It fails when the process ends meanwhile.</summary>
    public async Task<ProbeResult> CallAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        EngineProcess? process = machine.Process;
        for (TimeSpan begun = timeline.Now; process is { Listens: true }; )
        {
            if (timeline.Now - begun >= timeout)
            {
                return ProbeResult.Silence;
            }

            await Task.Delay(Timeline.Step, timeline.Time, cancellationToken);
            if (process.Answers && (!machine.LacksCpu || timeline.Now - begun >= StarvedLatency))
            {
                return ProbeResult.Success;
            }
        }

        return ProbeResult.Failure;
    }

    public async Task<CheckResults> RunAsync(CancellationToken cancellationToken)
    {
        string port = await IsListeningAsync(cancellationToken) ? "" : "the port is closed";
        bool passes = await CallAsync(CheckTimeout, cancellationToken) is ProbeResult.Success && machine.Process!.Serves;
        return new(port, [new EndToEndResult("users", "http://site.test/", passes ? "" : "no answer")])
        {
            IsInconclusive = !passes && machine.LacksCpu,
        };
    }

    public Task<bool> IsListeningAsync(CancellationToken cancellationToken) => Task.FromResult(machine.Process is { Listens: true });

    public async Task<bool> AnyAsync(CancellationToken cancellationToken)
    {
        bool hasUsers = machine.Process is { Listens: true };
        await Task.Delay(TimeSpan.FromSeconds(hasUsers ? 3 : 0), timeline.Time, cancellationToken);
        return hasUsers;
    }

    public int CountOpenFiles() => 0;

    public CpuTime ReadCpuTime() => _cpu;

    public Task<TimeSpan> SinceLastRequestAsync() =>
        Task.FromResult(machine.Process is { Answers: true } ? TimeSpan.Zero : TimeSpan.MaxValue);

    public IReadOnlyList<UserConnection> Find(Func<UserConnection, bool> matches) => [];

    public (int Ended, int Shared) Disconnect(IReadOnlyCollection<UserConnection> connections) => throw new NotSupportedException();

    public int DisconnectAll() => throw new NotSupportedException();

    public void DropUdpFrom(IReadOnlyCollection<IPAddress> addresses) => throw new NotSupportedException();

    public IReadOnlyList<DeviceUse> DevicesOf(Func<ulong, bool> isMeant) => throw new NotSupportedException();

    public void Refuse(IReadOnlySet<(ulong User, uint Device)> devices) => throw new NotSupportedException();

    public void Dispose() { }
}
