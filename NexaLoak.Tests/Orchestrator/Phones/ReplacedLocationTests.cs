using System.Net;
using NexaLoak.Benchmarks.Phones.Device;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>The second server takes the place of the first one, which is the only one in Germany.</summary>
[Nightly]
internal sealed class ReplacedLocationTests() : PhoneFixture(servers: 2)
{
    [Test]
    public async Task A_location_follows_the_name_of_its_country_without_an_update()
    {
        (string old, string replacement) = (Fleet.Servers[0].Subnet.Ipv4, Fleet.Servers[1].Subnet.Ipv4);
        (await Fleet.CommandAsync("dns", "countries", "set", "de")).Require();
        Uri user = await Fleet.AddUserAsync("boris");
        Phone[] phones = await Task.WhenAll(
            Apps.Select(app => Phone.StartAsync(PhoneWith(app) with { Subscription = user, Location = "Germany" }))
        );
        try
        {
            Assert.That(await Task.WhenAll(phones.Select(phone => phone.LoadPageAsync())), Has.All.EqualTo(old));

            (await Fleet.CommandAsync("servers", "edit", "n2", "--country", "de")).Require();
            (await Fleet.CommandAsync("servers", "edit", "n1", "--country", "fi")).Require();
            Array.ForEach(phones, phone => phone.Line.Firewall.Drop(flow => Block.Address.Matches(flow, IPAddress.Parse(old))));

            Assert.That(await Task.WhenAll(phones.Select(phone => phone.LoadPageAsync())), Has.All.EqualTo(replacement));
        }
        finally
        {
            await Task.WhenAll(phones.Select(phone => phone.DisposeAsync().AsTask()));
        }
    }
}
