using NexaLoak.Benchmarks.Phones.Device;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>Real apps and the real kernel's counters, with a first server that is limited to 1 Mbit/s.</summary>
[Nightly]
internal sealed class SlowServerTests() : PhoneFixture(servers: 3)
{
    [Test]
    public async Task Apps_leave_it_at_their_next_update_and_the_status_names_it()
    {
        Array.ForEach(Apps, app => Prerequisites.Program(app.Core));
        (Uri, Uri) users = await SlowFirstServer.AddUsersAsync(Fleet);

        var ratios = await SlowFirstServer.MeasureAsync(Fleet, users, network: 0, SlowFirstServer.Faults[1].Line);

        string status = (await Fleet.CommandAsync("status")).Output;
        string details = string.Join('\n', [.. Apps.Zip(ratios), status, .. Fleet.Servers.Select(server => server.Host.LogTails)]);
        Assert.That(ratios.Select(app => app.After / app.Before), Is.All.LessThan(0.5), details);
        Assert.That(status, Does.Contain("n1 is slow for users in 100.0.0.0/16"));
    }
}
