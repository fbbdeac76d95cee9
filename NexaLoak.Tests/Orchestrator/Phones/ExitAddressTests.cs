using System.Net;
using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Network;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>Sites see one address for a user, although three servers are equally far away.</summary>
[Nightly]
internal sealed class ExitAddressTests() : PhoneFixture(servers: 3)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    [Test]
    public async Task The_exit_address_stays_while_nothing_fails([ValueSource(nameof(Apps))] App app)
    {
        await using Phone phone = await Phone.StartAsync(PhoneWith(app));

        List<string> exits = await phone.BrowseAsync(TimeSpan.FromMinutes(3), Pause);

        Assert.That(exits, Is.All.EqualTo(exits[0]), string.Join(' ', exits));
    }

    [Test]
    public async Task One_lost_probe_moves_nobody([ValueSource(nameof(Apps))] App app)
    {
        await using Phone phone = await Phone.StartAsync(PhoneWith(app));
        string inUse = (await phone.BrowseAsync(3 * Pause, Pause))[^1];

        await Eventually.HoldsAsync(() => TryToLoseProbeAsync(phone, IPEndPoint.Parse($"{inUse}:443")), "the core probes its server");
        List<string> exits = await phone.BrowseAsync(TimeSpan.FromMinutes(1), Pause);

        Assert.That(exits, Is.All.EqualTo(inUse), string.Join(' ', exits));
    }

    // The page keeps the core probing. A connection that begins in the silence after it is a probe, and the first one hangs.
    private static async Task<bool> TryToLoseProbeAsync(Phone phone, IPEndPoint server)
    {
        await phone.LoadPageAsync();
        int firstSilent = phone.Line.Firewall.FlowCount;
        var probe = new TaskCompletionSource<Flow?>(TaskCreationOptions.RunContinuationsAsynchronously);
        phone.Line.Firewall.Drop(flow =>
            flow.Number >= firstSilent
            && flow.HasSentData
            && flow.Remote.Equals(server)
            && (probe.TrySetResult(flow) || probe.Task.Result == flow)
        );
        await ((Task)probe.Task).WaitAsync(5 * Pause).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !probe.TrySetResult(null);
    }
}
