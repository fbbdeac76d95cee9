using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>Tests that share a default fleet with one user, and start their own phones.</summary>
[RealFleet]
internal abstract class PhoneFixture(int servers, IpVersions versions = IpVersions.Ipv4)
{
    protected static readonly App[] Apps = App.WithProfiles;

    private Uri _subscription = null!;

    protected PhoneFleet Fleet { get; private set; } = null!;

    [OneTimeSetUp]
    public async Task CreateFleetAsync()
    {
        Prerequisites.Root();
        Array.ForEach(["xray", "curl", "ip"], program => Prerequisites.Program(program));
        Fleet = await PhoneFleet.StartAsync(ProgramRun.Nexaloak, servers, versions);
        _subscription = await Fleet.AddUserAsync("anna");
    }

    [OneTimeTearDown]
    public async Task RemoveFleetAsync()
    {
        if (Fleet is not null)
        {
            await Fleet.DisposeAsync();
        }
    }

    /// <summary>Describes the user's phone, or skips the test if the app's core is missing.</summary>
    protected PhoneOptions PhoneWith(App app)
    {
        Prerequisites.Program(app.Core);
        return new PhoneOptions(Fleet.Carrier, app, _subscription);
    }
}
