using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Commands;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Providers.Reach.Globalping;
using NexaLoak.Orchestrator.Up.Stages;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>What a fleet without an observer tells its operator.</summary>
[Parallelizable]
internal sealed class MissingObserversTests
{
    [Test]
    [Slow]
    [Platform("Linux")]
    public async Task The_status_has_a_note_but_no_finding_until_an_observer_is_set()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(1);
        StatusReader reader = fleet.Node.Services.GetRequiredService<StatusReader>();
        await Eventually.Holds(() => reader.Read().HasObservers is false, "the voter knows that there is none");

        NodeStatus status = reader.Read();
        Assert.That(new StatusText(status, DateTimeOffset.UtcNow, width: null).Lines(), Has.One.Contains("blocks cannot be seen"));
        Assert.That(status.Problems!.Select(problem => problem.ToString()), Has.None.Contains("observer"));

        Assert.That((await fleet.Connect().V2Async("PUT", "advice/Observer", "{}")).Json["dismissed"]!.GetValue<bool>(), Is.True);
        var dismissed = new StatusText(reader.Read(), DateTimeOffset.UtcNow, width: null);
        Assert.That(dismissed.Lines(), Has.None.Contains("observer"));
        Assert.That(dismissed.Lines(isVerbose: true), Has.One.StartsWith("Dismissed (observer): "));
        await fleet.Connect().V2Async("PUT", "advice/observer", """{ "dismissed": false }""");
        Assert.That(reader.Read().Advice!.Single(advice => advice.Id == "observer").Dismissed, Is.False);

        await SetAsync("");
        Assert.That(reader.Read().HasObservers, Is.False);
        await SetAsync("""{ "name": "home", "url": "http://127.0.0.1:1/{address}" }""");
        Assert.That(reader.Read().HasObservers, Is.True);

        Task SetAsync(string observers) =>
            fleet
                .Node.Services.GetRequiredService<IFleetSecrets>()
                .SetAsync(SecretNames.Observers, $$"""{ "observers": [{{observers}}] }""", "test", default);
    }

    [TestCase("ir", "IR")]
    [TestCase(" IR, ru,ir ", "IR RU")]
    [TestCase("Iran", null)]
    [TestCase("y", null)]
    [TestCase("i\"", null)]
    [TestCase("", null)]
    public void Up_writes_an_observer_config_only_for_country_codes(string typed, string? countries)
    {
        using var http = new HttpClient();
        var document = new ObservationDocument([new GlobalpingReader(http, TimeProvider.System)]);

        ObservationPlan? plan = ObserverOffer.ConfigFor(typed) is { } config ? document.Read(config) : null;

        Assert.That(plan is { Sources.Count: 1 } ? string.Join(' ', plan.Rules.Countries) : null, Is.EqualTo(countries));
    }
}
