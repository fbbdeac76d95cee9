using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>During an upgrade, the command line shows the users of a node that sends no balance.</summary>
public sealed class ReleasedUserResponseTests
{
    [Test]
    public void A_released_user_is_printed_with_its_top_up_in_the_balance()
    {
        JsonNode released = ReleasedVersions.JsonOf("da78977", "answers/api-v2-users-sixth.json");
        (released["quotaBytes"], released["topUpBytes"], released["uploadBytes"], released["downloadBytes"]) = (50, 20, 1, 9);

        UserResponse user = UserOperations.Get.ReadResponse(released.ToJsonString());

        JsonNode printed = JsonSerializer.SerializeToNode(user, UserOperations.Get.ResponseType!)!;
        Assert.That(((int?)printed["balance"]!["limitBytes"], (int?)printed["balance"]!["leftBytes"]), Is.EqualTo((70, 60)));
    }
}
