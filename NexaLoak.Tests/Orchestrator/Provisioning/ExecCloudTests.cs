using NexaLoak.Orchestrator.Providers.Clouds;
using NexaLoak.Orchestrator.Providers.Clouds.Exec;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>A provider that is a script of the operator's.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ExecCloudTests
{
    [Test]
    public async Task A_script_gets_JSON_and_answers_with_JSON()
    {
        using var folder = new TempDirectory();
        string script = $$"""
            #!/bin/bash
            cat > "{{folder.Path}}/$1"
            case "$1" in
                list) echo '{ "servers": [{ "id": "7", "order": "a", "address": "198.51.100.7", "running": true }] }' ;;
                create) echo '{ "servers": [{ "id": "8", "running": false }] }' ;;
                add-address) echo '{ "address": "198.51.100.9" }' ;;
            esac
            """;
        var cloud = new ExecCloud("mine", "c1", script, ["x"], 500, hasFurtherAddresses: true);

        Assert.That(await cloud.ListAsync(default), Is.EqualTo([new RentedServer("7", "a", "198.51.100.7", IsRunning: true)]));
        Assert.That(await cloud.CreateAsync(new ServerOrder("b", "one-1", "x", "data"), default), Is.EqualTo(new RentedServer("8", "b", "", IsRunning: false)));
        Assert.That(await cloud.AddAddressAsync(new RentedServer("8", "b", "", true), ["198.51.100.7"], default), Is.EqualTo("198.51.100.9"));
        await cloud.DeleteAsync(new RentedServer("8", "b", "", true), default);

        Assert.That(await File.ReadAllTextAsync(Path.Combine(folder.Path, "create")), Is.EqualTo("""{"order":"b","name":"one-1","region":"x","userData":"data","cluster":"c1"}"""));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(folder.Path, "delete")), Is.EqualTo("""{"id":"8","order":"b","address":"","cluster":"c1"}"""));
    }

    [TestCase("echo no stock >&2; exit 3", nameof(CloudFailure.SoldOut), "no stock")]
    [TestCase("exit 4", nameof(CloudFailure.Quota), "failed on 'list' with exit code 4")]
    [TestCase("exit 1", nameof(CloudFailure.Transient), "failed on 'list' with exit code 1")]
    [TestCase("echo hello", nameof(CloudFailure.Transient), "JSON")]
    [TestCase("true", nameof(CloudFailure.Transient), "returned an invalid response")]
    public void What_a_script_does_wrong_is_named(string script, string failure, string reason) => Assert.That(
        async () => await new ExecCloud("mine", "c1", script, ["x"], 500, hasFurtherAddresses: false).ListAsync(default),
        Throws.TypeOf<CloudException>().With.Message.Contains(reason).And.Property(nameof(CloudException.Failure)).EqualTo(Enum.Parse<CloudFailure>(failure)));

    [Test]
    public async Task A_script_has_the_prices_of_its_entry_and_is_sold_out_by_region()
    {
        ICloud cloud = Read(""" "currency": "chf", "addressMonthly": 2 """);

        Assert.That(
            await cloud.GetOffersAsync("x", default),
            Is.EqualTo([new ServerOffer("x", "", "", 500, "CHF") { AddressMonthlyCents = 200 }]));
        await Assert.ThatAsync(
            () => cloud.CreateAsync(new ServerOrder("a", "one-1", "x", ""), default),
            Throws.TypeOf<CloudException>().With.Property(nameof(CloudException.Scope)).EqualTo(CloudFailureScope.Region));
        Assert.That(() => Read(""" "currency": "francs" """), Throws.Exception.With.Message.Contains("three-letter"));

        static ICloud Read(string keys) => new ExecReader().Read(
            new CloudSite("mine", "c1", new Dictionary<string, string> { ["s"] = "exit 3" }),
            CloudClients.Section($$"""{ "exec": "s", "regions": ["x"], "monthly": 5, {{keys}} }"""));
    }

    [TestCase(""" "cluster": "c2", "order": "a" """, 0)]
    [TestCase(""" "cluster": "c1", "order": "b", "name": 5 """, 1)]
    public async Task The_labels_that_a_script_returns_are_checked(string labels, int listed)
    {
        string script = $$"""echo '{ "servers": [{ "id": "7", {{labels}} }] }'""";
        var cloud = new ExecCloud("mine", "c1", script, ["x"], 500, hasFurtherAddresses: false);

        Assert.That(await cloud.ListAsync(default), Has.Count.EqualTo(listed));
        await Assert.ThatAsync(
            () => cloud.CreateAsync(new ServerOrder("a", "one-1", "x", ""), default),
            Throws.TypeOf<CloudException>().With.Message.Contains("without the fleet's labels"));
    }
}
