using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api.Operator;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Requests about one user that reach three real voters at the same moment.</summary>
[Parallelizable]
[Long]
public sealed class ConcurrentChangeTests
{
    [Test]
    public async Task Every_acknowledged_change_is_kept_and_a_removed_user_stays_removed()
    {
        await using VpnFleet fleet = await VpnFleet.StartAsync();
        await fleet.SetAsync(1, V2Ray.Document());
        for (int round = 0; round < 15; round++)
        {
            await PostAsync(1, "add?");
            await Task.WhenAll(PostAsync(1, "edit?off=true&"), PostAsync(2, "edit?quota=50&"), PostAsync(3, "reset?"));
            await PostAsync(2, "edit?note=paid&");
            JsonNode user = (await ListAsync(2)).Single()!;
            Assert.That($"{user["state"]} {user["quotaBytes"]} {user["note"]}", Is.EqualTo("off 50 paid"));

            Task removal = PostAsync(1, "remove?");
            try
            {
                await PostAsync(3, "edit?off=false&");
            }
            catch (OperatorException refusal)
            {
                Assert.That(refusal.Message, Does.Contain("There is no user anna"));
            }

            await removal;
            await Eventually.HoldsAsync(async () => (await ListAsync(3)).Count == 0, "the user stays removed");
        }

        async Task PostAsync(int node, string request)
        {
            using var client = new OperatorClient(fleet.DataOf(node));
            await client.PostAsync($"users/{request}name=anna", "", CancellationToken.None);
        }

        async Task<JsonArray> ListAsync(int node)
        {
            using var client = new OperatorClient(fleet.DataOf(node)) { WantsJson = true };
            return JsonNode.Parse(await client.GetAsync("users/", CancellationToken.None))!.AsArray();
        }
    }
}
