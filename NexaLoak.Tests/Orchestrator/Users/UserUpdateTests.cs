using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>The order of an addition and of a removal that is still queued.</summary>
[Parallelizable]
public sealed class UserUpdateTests
{
    private static readonly FleetUser Anna = new()
    {
        Name = "anna",
        Number = 1,
        Id = "a",
    };
    private static readonly FleetUser Buyer = new()
    {
        Name = "buyer",
        Number = 2,
        Id = "b",
    };

    [Test]
    public void A_new_user_overtakes_a_disabled_one() => Assert.That(AddsFirst([Anna with { IsOff = true }], Buyer));

    [Test]
    public void A_credential_that_is_used_again_is_removed_first()
    {
        Assert.That(AddsFirst([], Buyer with { Id = Anna.Id }), Is.False);
        Assert.That(AddsFirst([Anna with { Id = "c", IsOff = true }], Buyer with { Id = Anna.Id }), Is.False);
        Assert.That(AddsFirst([Anna with { IsOff = true }], Anna with { Groups = "paid" }), Is.False);
    }

    private static bool AddsFirst(FleetUser[] afterRemoval, FleetUser added)
    {
        JsonObject root = UserLists.Read(
            """{ "inbounds": [{ "tag": "in", "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }] } }] }"""
        );
        UserSeat.SetApart(root);
        var update = new UserUpdate(root);
        FleetUsers first = FleetUsers.None.Set(afterRemoval);
        FleetUsers second = first.Set(added);
        update.Add(first, 0, first.AccessChangesSince(FleetUsers.None.Set(Anna), 0, 0));
        update.Add(second, 0, second.AccessChangesSince(first, 0, 0));
        return update.Next!.Seat is not null;
    }
}
