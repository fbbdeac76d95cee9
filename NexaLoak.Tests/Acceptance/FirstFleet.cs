using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The fleet that the manual's first procedure creates.</summary>
internal static partial class FirstFleet
{
    public static readonly string[] Servers = ["n1", "n2", "n3"];

    /// <summary>Follows the manual, checks that each server is in DNS and serves the first user, and returns her subscription.</summary>
    public static async Task<Uri> SetUpAsync(World world)
    {
        Uri subscription = SubscriptionIn(await world.FollowAsync("getting-started/manual-setup.md", "first-fleet"));
        await AssertServesAsync(world, subscription, Servers);
        return subscription;
    }

    /// <summary>Waits until DNS has exactly these servers, and loads a page through each.</summary>
    public static async Task AssertServesAsync(World world, Uri subscription, params string[] servers)
    {
        await world.WaitForDnsAsync(servers);
        foreach (string name in servers)
        {
            Server server = await world.ServerAsync(name);
            using VpnClient client = await VpnClient.SubscribeAsync(world, subscription, server.Address);
            Assert.That(await client.LoadPageAsync(), Is.EqualTo(server.Address));
        }

        world.Report($"a client is served by {string.Join(", ", servers)}");
    }

    /// <summary>The last subscription URL in the output of commands.</summary>
    public static Uri SubscriptionIn(string printed)
    {
        MatchCollection urls = Subscription().Matches(printed);
        Assert.That(urls, Is.Not.Empty, $"No subscription was printed:\n{printed}");
        return new Uri(urls[^1].Value);
    }

    [GeneratedRegex(@"https://vpn\.example\.com(:\d+)?/\S+")]
    private static partial Regex Subscription();
}
