using NexaLoak.Orchestrator.Providers.Clouds;
using NexaLoak.Orchestrator.Providers.Clouds.DigitalOcean;
using NexaLoak.Orchestrator.Providers.Clouds.Exec;
using NexaLoak.Orchestrator.Providers.Clouds.Hetzner;
using NexaLoak.Orchestrator.Providers.Clouds.Vultr;

namespace NexaLoak.Tests.Orchestrator.Providers;

/// <summary>Every call of the cloud clients.</summary>
internal static class CloudCalls
{
    private const string NoContent = "";
    private const string Labels = """ "labels":{"nexaloak-cluster":"c1","nexaloak-order":"a"} """;
    private const string Tags = """ "tags":["nexaloak-cluster-c1","nexaloak-order-a"] """;

    private static readonly RentedServer Server = new("7", "a", "198.51.100.7", IsRunning: true);

    public static IEnumerable<ProviderCall> All => [.. Hetzner(), .. DigitalOcean(), .. Vultr(), .. Exec()];

    private static ProviderCall[] Hetzner()
    {
        const string Meta = """ "meta":{"pagination":{"next_page":null}} """;
        const string One = $$$"""{"id":7,"status":"running","public_net":{"ipv4":{"ip":"198.51.100.7"}},{{{Labels}}}}""";
        const string Address = $$"""{"id":9,"ip":"198.51.100.9","server":7,{{Labels}}}""";
        const string Action = """{"action":{"id":1,"status":"success","error":null}}""";
        return Calls(
            api => new HetznerCloud("one", "c1", api.Address, "secret", ["x"], "small", "debian", api.Http),
            price: ["""{"server_types":[{"name":"small","prices":[{"location":"x","price_monthly":{"gross":"5.00"}}]}]}"""],
            list: [$$"""{"servers":[{{One}}],{{Meta}}}"""],
            create: [$$"""{"server":{{One}}}"""],
            delete: [$$"""{"floating_ips":[{{Address}}],{{Meta}}}""", Action, NoContent, Action],
            addAddress: [$$"""{"floating_ips":[],{{Meta}}}""", $$"""{"floating_ip":{{Address}}}"""]
        );
    }

    private static ProviderCall[] DigitalOcean()
    {
        const string Networks = """ "networks":{"v4":[{"ip_address":"198.51.100.7","type":"public"}]} """;
        const string One = $$"""{"id":7,"name":"one-1","status":"active",{{Networks}},{{Tags}}}""";
        const string Address = """{"ip":"198.51.100.9","droplet":{"id":7}}""";
        return Calls(
            api => new DigitalOceanCloud("one", "c1", api.Address, "secret", ["x"], "small", "debian", api.Http),
            price: ["""{"sizes":[{"slug":"small","price_monthly":5,"regions":["x"]}]}"""],
            list: [$$"""{"links":{},"droplets":[{{One}}]}"""],
            create: [$$"""{"droplet":{{One}}}"""],
            delete: [$$"""{"reserved_ips":[{{Address}}]}""", """{"action":{"id":1,"status":"completed"}}""", NoContent, NoContent],
            addAddress: ["""{"reserved_ips":[]}""", $$"""{"reserved_ip":{{Address}}}"""]
        );
    }

    private static ProviderCall[] Vultr()
    {
        const string One = $$"""{"id":"7","label":"one-1","main_ip":"198.51.100.7","status":"active",{{Tags}}}""";
        return Calls(
            api => new VultrCloud("one", "c1", api.Address, "secret", ["x"], "small", 1, api.Http),
            price: ["""{"plans":[{"id":"small","monthly_cost":5,"locations":["x"]}]}"""],
            list: [$$$"""{"meta":{"links":{"next":""}},"instances":[{{{One}}}]}"""],
            create: [$$"""{"instance":{{One}}}"""],
            delete: [NoContent],
            addAddress: ["""{"ipv4s":[{"ip":"198.51.100.7"}]}""", """{"ipv4":{"ip":"198.51.100.9"}}"""]
        );
    }

    // The price comes from the configuration, and a script confirms a deletion by its exit code.
    private static IEnumerable<ProviderCall> Exec()
    {
        const string One = """{"servers":[{"id":"7","order":"a","address":"198.51.100.7","running":true}]}""";
        return Calls(
                api => new ExecCloud(
                    "one",
                    "c1",
                    $"#!/bin/sh\nprintf %s '{api.Respond("", "").Body}'",
                    ["x"],
                    500,
                    hasFurtherAddresses: true
                ),
                price: [],
                list: [One],
                create: [One],
                delete: [NoContent],
                addAddress: ["""{"address":"198.51.100.9"}"""]
            )
            .Select(call => call with { ReadsBody = call.Method != nameof(ICloud.DeleteAsync) });
    }

    private static ProviderCall[] Calls<T>(
        Func<ScriptedProvider, T> client,
        string[] price,
        string[] list,
        string[] create,
        string[] delete,
        string[] addAddress
    )
        where T : ICloud =>
        [
            new(typeof(T), nameof(ICloud.GetMonthlyCentsAsync), price, "500", async (api, stop) =>
                $"{await client(api).GetMonthlyCentsAsync("x", stop)}"
            ),
            new(typeof(T), nameof(ICloud.ListAsync), list, "7", async (api, stop) =>
                string.Join(' ', (await client(api).ListAsync(stop)).Select(one => one.Id))
            ),
            new(typeof(T), nameof(ICloud.CreateAsync), create, "7", async (api, stop) =>
                (await client(api).CreateAsync(new("a", "one-1", "x", ""), stop)).Id
            ),
            new(typeof(T), nameof(ICloud.DeleteAsync), delete, ProviderCall.Done, (api, stop) =>
                ProviderCalls.DoneAsync(client(api).DeleteAsync(Server, stop))
            ),
            new(typeof(T), nameof(ICloud.AddAddressAsync), addAddress, "198.51.100.9", (api, stop) =>
                client(api).AddAddressAsync(Server, [Server.Address], stop)
            ),
        ];
}
