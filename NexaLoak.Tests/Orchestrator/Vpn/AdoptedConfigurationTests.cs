using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Which new addresses restart an adopted engine.</summary>
[TestFixture(true)]
[TestFixture(false)]
public sealed class AdoptedConfigurationTests(bool isXray)
{
    private const string Own = "192.0.2.1/32",
        Joined = "192.0.2.2/32",
        Later = "192.0.2.3/32";

    private AdoptedConfiguration _adopted = null!;

    [SetUp]
    public void Adopt()
    {
        _adopted = new AdoptedConfiguration();
        _adopted.OnAdopted(Merge([Own]));
    }

    [Test]
    public void Servers_known_at_the_start_do_not_but_a_later_voter_does()
    {
        Assert.That(_adopted.TryKeep([Own, Joined], [Own, Joined], [Own], Merge), Is.EqualTo(Merge([Own])));
        Assert.That(_adopted.TryKeep([Own, Joined, Later], [Own, Joined], [Own], Merge), Is.EqualTo(Merge([Own])));
        Assert.That(_adopted.TryKeep([Own, Joined, Later], [Own, Joined, Later], [Own], Merge), Is.Null);
    }

    [Test]
    public void A_new_address_of_the_machine_does() =>
        Assert.That(_adopted.TryKeep([Own, Later], [Own, Later], [Own, Later], Merge), Is.Null);

    [Test]
    public void Another_document_gets_the_current_addresses_and_so_does_the_first_one_afterwards()
    {
        Assert.That(_adopted.TryKeep([Own, Joined], [Own], [Own], Other), Is.Null);
        _adopted.OnStarting(Merge([Own]));
        Assert.That(_adopted.TryKeep([Own, Joined], [Own], [Own], Merge), Is.Not.Null, "the engine has only crashed");

        _adopted.OnStarting(Other([Own, Joined]));
        Assert.That(_adopted.TryKeep([Own, Joined], [Own], [Own], Merge), Is.Null);

        string Other(IReadOnlyList<string> blocked) => Merge(blocked).Replace("warning", "error", StringComparison.Ordinal);
    }

    private string Merge(IReadOnlyList<string> blocked)
    {
        JsonObject root = V2Ray.Document();
        ConfigurationMerger.Merge(root, blocked, isXray ? new FinalRulesGuard() : new SecondPassGuard("site"));
        return root.ToJsonString();
    }
}
