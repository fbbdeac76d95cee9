using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Fleet.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Whom a node keeps in its engine after it has started without a leader.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class OfflineExpiryTests
{
    private const long Deadline = 1_000;

    private static readonly FleetUser Anna = new()
    {
        Name = "anna",
        Number = 1,
        Id = "a",
    };
    private static readonly FleetUser Bob = new()
    {
        Name = "bob",
        Number = 2,
        Id = "b",
        ExpiresUnixMs = Deadline,
    };

    [Test]
    public void A_user_leaves_at_the_expiry_date_and_not_before()
    {
        Assert.That(Remaining([Anna, Bob], inEngine: [Anna, Bob], Deadline - 1), Is.Null);
        Assert.That(Remaining([Anna, Bob], inEngine: [Anna, Bob], Deadline), Is.EqualTo(["a"]));
        Assert.That(Remaining([Anna, Bob], inEngine: [Anna], Deadline), Is.Null);
    }

    [Test]
    public void An_old_ID_leaves_after_its_grace_period()
    {
        FleetUser renewed = Anna with { LastId = "old", LastIdUntilUnixMs = Deadline };
        Assert.That(Remaining([renewed], inEngine: [renewed], Deadline), Is.EqualTo(["a"]));
    }

    [Test]
    public void A_state_that_is_older_than_the_engine_brings_back_no_removed_user_and_no_replaced_ID()
    {
        Assert.That(Remaining([Anna, Bob], inEngine: [Bob], Deadline), Is.Empty);
        Assert.That(Remaining([Anna, Bob], inEngine: [Anna with { Id = "new" }, Bob], Deadline), Is.Empty);
    }

    [Test]
    public void A_node_that_knows_no_users_removes_none() => Assert.That(Remaining([], inEngine: [Anna, Bob], Deadline), Is.Null);

    private static string[]? Remaining(FleetUser[] known, FleetUser[] inEngine, long now) =>
        OfflineExpiry
            .Remaining(Of(known), Of(inEngine).Served(0).Keys.ToHashSet(), now)
            ?.Served(now)
            .Values.Select(one => one.Id)
            .ToArray();

    private static FleetUsers Of(FleetUser[] users) =>
        FleetUsers.None with
        {
            Users = FleetUsers.None.Users.AddRange(users.Select(user => KeyValuePair.Create(user.Name, user))),
        };
}
