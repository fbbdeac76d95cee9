using NexaLoak.Benchmarks.Phones.Device;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>iOS ends a tunnel at 50 MiB, of which libXray leaves 30 to the core.</summary>
[Long]
internal sealed class CoreMemoryTests() : PhoneFixture(servers: 1)
{
    [Test]
    public async Task Xray_fits_an_iPhone_with_100_connections() =>
        Assert.That(await CoreMemory.PeakMebibytesAsync(PhoneWith(App.Xray)), Is.AtMost(30));
}
