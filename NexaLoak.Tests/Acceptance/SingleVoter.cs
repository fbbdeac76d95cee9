namespace NexaLoak.Tests.Acceptance;

/// <summary>A fleet of n1 alone, for tests that need not wait for further voters.</summary>
internal static class SingleVoter
{
    /// <summary>Founds the fleet on n1, which has the package and V2Ray, and returns a client that it has served.</summary>
    public static async Task<VpnClient> SetUpAsync(World world)
    {
        Server n1 = await world.ServerAsync("n1");
        string printed = await n1.RunAsync($"""
            systemctl disable --now v2ray
            nexaloak init --out fleet --nodes n1={n1.Address} --zone example.com --domain {World.Domain} --token-file token
            nexaloak install fleet/n1
            nexaloak certificate get --agree
            nexaloak vpn example >service.json
            nexaloak vpn set service.json
            nexaloak users add alice
            """);
        VpnClient client = await VpnClient.SubscribeAsync(world, FirstFleet.SubscriptionIn(printed), n1.Address);
        await client.LoadPageAsync();
        return client;
    }
}
