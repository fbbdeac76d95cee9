using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>Port probes over a link that loses a fifth of the packets in each direction.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PacketLossTests
{
    private const double Loss = 0.2;
    private const int RoundsPerHour = 3_600;

    // The kernel repeats a SYN only after the probe's timeout, but repeats the FIN in time: less often on a long link.
    [TestCase(4, TestName = "On a short link, a watcher never finds a serving server down")]
    [TestCase(2, TestName = "With a round trip of 300 ms neither")]
    public async Task Loss_is_no_outage(int transmissions)
    {
        var random = new Random(transmissions);
        ProbedService service = Service();
        for (int round = 0; round < 6 * RoundsPerHour; round++)
        {
            await ProbeAsync(service, Attempt);
            Assert.That(service.State == ServiceState.Down, Is.False, $"in second {round}");
        }

        Assert.That(service.State, Is.EqualTo(ServiceState.Up));

        ProbeResult Attempt() =>
            !RoundTrip() ? ProbeResult.Failure
            : Enumerable.Range(0, transmissions).Any(_ => RoundTrip()) ? ProbeResult.Success
            : ProbeResult.Silence;

        bool RoundTrip() => random.NextDouble() >= Loss && random.NextDouble() >= Loss;
    }

    [Test]
    public async Task An_outage_is_found_in_three_rounds_and_only_the_doubt_costs_connections()
    {
        ProbedService service = Service();
        List<string> rounds = [];
        foreach (bool isUp in (bool[])[true, true, false, false, false, false])
        {
            int attempts = service.Attempts;
            await ProbeAsync(service, () => isUp ? ProbeResult.Success : ProbeResult.Failure);
            rounds.Add($"{attempts} {service.State}");
        }

        Assert.That(rounds, Is.EqualTo(["1 Unknown", "1 Up", "1 Up", "8 Up", "8 Down", "1 Down"]));
    }

    [Test]
    public async Task The_first_success_ends_the_other_attempts()
    {
        var waiting = new TaskCompletionSource<ProbeResult>();
        var attempts = new Queue<Task<ProbeResult>>([waiting.Task, Task.FromResult(ProbeResult.Success)]);
        CancellationToken given = default;

        ProbeResult result = await ServiceProbe.AskAnyAsync(2, token => attempts.Dequeue().WaitAsync(given = token), default);

        Assert.That((result, given.IsCancellationRequested), Is.EqualTo((ProbeResult.Success, true)));
    }

    private static async Task ProbeAsync(ProbedService service, Func<ProbeResult> attempt) =>
        service.Add(
            await ServiceProbe.AskAnyAsync(service.Attempts, _ => Task.FromResult(attempt()), default),
            isKnownToAnswer: true,
            nowUnixMs: 1
        );

    private static ProbedService Service()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(1);
        return new ProbedService(log.State.View.Fleet.Nodes["n1"], VpnDocument.None, new HealthOptions());
    }
}
