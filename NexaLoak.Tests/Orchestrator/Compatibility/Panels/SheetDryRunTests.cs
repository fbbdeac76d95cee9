using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Panels;

[Platform("Linux")]
[Slow]
public sealed class SheetDryRunTests
{
    [Test]
    public async Task A_dry_run_shows_what_it_has_read_from_each_row()
    {
        const string Table = """
            name;expires;quota;used;reset;devices;groups;status;note
            anna;30d;1,5GB;;monthly:15;2;premium;on hold;paid
            ben;25.03.2090;;2GB;;;;disabled;
            carla;soon;;;;;;;
            """;
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();

        ApiReply reply = await fleet.Connect().SendAsync("POST", "api/v2/user-imports?dryRun=true", PanelSamples.Utf8(Table));

        string[] lines = [.. TransferOperations.Import.ReadResponse(reply.Body).Users.Select(ImportReport.Describe)];
        Assert.That(
            lines[0],
            Does.StartWith(
                "anna: added. Read: on hold, with 30 days from the first use; quota 1.5 GB; reset on day 15 of each month; 2 devices; "
                    + "groups premium; note 'paid'."
            )
        );
        Assert.That(lines[1], Does.StartWith("ben: added. Read: disabled; expires 2090-03-26 00:00 UTC; unlimited data; 2 GB used."));
        Assert.That(lines[2], Does.StartWith("carla: skipped. Reason:"));
        Assert.That(fleet.State.Users.Users, Is.Empty);
    }

    [Test]
    public async Task A_row_decides_whether_the_time_of_its_plan_is_prepaid()
    {
        const string Table = """
            name,plan,status,onHold
            anna,month,on_hold,
            ben,month,,yes
            carla,gift,,
            dan,gift,,no
            eva,month,,
            """;
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        await fleet.Connect().V2Async("POST", "plans", """{ "name": "month", "days": 30 }""");
        await fleet.Connect().V2Async("POST", "plans", """{ "name": "gift", "days": 30, "onHold": true }""");

        ApiReply reply = await fleet.Connect().SendAsync("POST", "api/v2/user-imports?dryRun=true", PanelSamples.Utf8(Table));

        var import = TransferOperations.Import.ReadResponse(reply.Body);
        Assert.That(import.Complete, Is.True, reply.Body);
        Assert.That(
            import.Users.Select(user => $"{user.Read!.HoldSeconds / TimeSpan.SecondsPerDay} {user.Read.ExpiresAt is not null}"),
            Is.EqualTo(["30 False", "30 False", "30 False", " True", " True"])
        );
    }
}
