using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Tests that share one <see cref="FirstFleet"/>. They run one by one in any order, so each leaves it serving.</summary>
[Acceptance]
public abstract class FleetFixture
{
    private protected World World { get; private set; } = null!;

    /// <summary>The subscription of the manual's first user.</summary>
    private protected Uri Subscription { get; private set; } = null!;

    private protected Server N1 { get; private set; } = null!;

    [OneTimeSetUp]
    public async Task SetUpFleet()
    {
        World = await World.StartAsync();
        Subscription = await FirstFleet.SetUpAsync(World);
        N1 = await World.ServerAsync("n1");
    }

    [OneTimeTearDown]
    public async Task RemoveFleet()
    {
        if (World is not null)
        {
            await World.DisposeAsync();
        }
    }
}
