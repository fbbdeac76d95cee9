using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Which users the seller is told about.</summary>
[Parallelizable]
internal sealed class UserAttentionTests
{
    private const long Day = TimeSpan.MillisecondsPerDay;
    private const long Now = 20_000 * Day;

    [Test]
    public void Each_count_is_the_size_of_the_list_that_its_filter_shows()
    {
        var plan = new FleetUser
        {
            Name = "",
            Number = 0,
            Id = "",
            QuotaBytes = 100,
            CountedFromUnixMs = Now,
            ExpiresUnixMs = Now + (4 * Day),
        };
        FleetUser[] users =
        [
            plan with
            {
                UsedBytes = 79,
            },
            plan with
            {
                UsedBytes = 80,
            },
            plan with
            {
                UsedBytes = 90,
                TopUpBytes = 100,
            },
            plan with
            {
                UsedBytes = 90,
                IsOff = true,
            },
            plan with
            {
                UsedBytes = 100,
                UsedUpUntilUnixMs = long.MaxValue,
                ExpiresUnixMs = Now + Day,
            },
            plan with
            {
                ExpiresUnixMs = Now + (3 * Day),
            },
            plan with
            {
                ExpiresUnixMs = Now,
                UsedBytes = 90,
            },
            plan with
            {
                ExpiresUnixMs = Now,
                IsOff = true,
            },
            plan with
            {
                ExpiresUnixMs = 0,
                QuotaBytes = 0,
            },
        ];
        users = [.. users.Select((user, index) => user with { Name = $"u{index}", Number = (ulong)index + 1, Id = $"{index}" })];
        FleetData fleet = FleetData.Empty with { Users = FleetUsers.None.Set(users) };
        ListUsersRequest[] filters =
        [
            new("expired"),
            new("quota_exceeded"),
            new("active") { ExpiringDays = UserAttention.ExpiringDays },
            new() { LowOnData = true },
        ];

        Assert.That(UserAttention.Of(fleet, Now), Is.EqualTo(new UserAttentionResponse(1, 1, 1, 1)));
        Assert.That(
            filters.Select(filter => users.Single(new UserFilter(filter, fleet, Now, _ => null).Matches).Name),
            Is.EqualTo(["u6", "u4", "u5", "u1"])
        );
    }
}
