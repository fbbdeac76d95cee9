using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

[Parallelizable]
public sealed class SaleUntilDateTests
{
    private const long Midnight = 20_000 * TimeSpan.MillisecondsPerDay;

    [Test]
    public void A_sale_until_a_date_has_no_term_also_around_midnight([Values(-4, 4, 60, 725)] int minutes)
    {
        var settings = new ChangeUsers { Patch = new PatchUser { ExpiresUnixMs = Midnight + (200 * TimeSpan.MillisecondsPerDay) } };

        UserRecord sold = Sales.NewUser("anna", plan: null, settings, Midnight + (minutes * TimeSpan.MillisecondsPerMinute));

        Assert.That(sold.TermMs, Is.Zero);
    }
}
