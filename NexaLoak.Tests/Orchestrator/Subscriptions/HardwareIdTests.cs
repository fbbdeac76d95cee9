using System.Text;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>Which devices get the servers of a user whose limit is one device.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class HardwareIdTests : IDisposable
{
    private const string Credential = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11";

    private readonly FuzzFleet _fleet = new();
    private readonly FuzzVoter _voter;
    private readonly FuzzVoter _other;

    public HardwareIdTests() => (_voter, _other) = (new FuzzVoter(_fleet), new FuzzVoter(_fleet));

    private FleetUser Anna => _fleet.Fleet.Users.Users["anna"];

    private HardwareIdsRecord Slots => HardwareIds.Of(_fleet.Fleet, Anna, _fleet.Time.GetUtcNow().ToUnixTimeMilliseconds());

    public void Dispose()
    {
        _voter.Dispose();
        _other.Dispose();
        _fleet.Dispose();
    }

    [Test]
    public void Every_voter_refuses_a_second_device_at_once([Values("links", "xray", "sing-box", "clash", "assign")] string form)
    {
        Assert.That(IsServed("phone"), Is.True);

        Subscription refusal = _other.Subscribe(Query("tablet") with { Form = form })!;

        string body = form == "links" ? Uri.UnescapeDataString(Decode(refusal.Body)) : refusal.Body;
        Assert.That(body, Does.Contain("Device limit reached").And.Not.Contain(Credential));
        Assert.That((IsServed("phone", _other), IsServed("")), Is.EqualTo((true, true)));
    }

    [Test]
    public void The_refusal_is_announced_in_the_apps_language_and_the_operator_hears_of_it()
    {
        Assert.That(IsServed("phone"), Is.True);

        IReadOnlyDictionary<string, string> headers = _voter.Subscribe(Query("tablet") with { Language = "ru" })!.Headers;
        Report(_voter.Devices);

        Assert.That(Decode(headers["announce"]["base64:".Length..]), Does.StartWith("Достигнут лимит устройств"));
        Assert.That(headers.Keys, Does.Contain("x-hwid-limit").And.Contain("x-hwid-max-devices-reached"));
        Assert.That(Slots.RefusedUnixMs, Is.EqualTo(FleetBuilder.Time));
    }

    [Test]
    public void Only_a_hash_that_differs_between_users_is_stored()
    {
        SubscriptionQuery query = Query("my-hardware-id");
        _voter.Subscribe(query);
        _voter.Subscribe(query with { Token = _fleet.Fleet.Users.Users["bob"].Id });

        string snapshot = Encoding.Latin1.GetString(FleetSnapshotCodec.Encode(_fleet.State.View).ToByteArray());
        Assert.That(snapshot, Does.Contain("Pixel 9, Android 15").And.Not.Contain("my-hardware-id").And.Not.Contain(query.Device.Id));
        Assert.That(
            _fleet.Fleet.Traffic.Users.Values.Select(user => user.Slots.ToRecord()!.Devices[0].Hash),
            Is.Unique.And.Exactly(2).Items
        );
        _fleet.ReadAll();
    }

    [TestCase("removal")]
    [TestCase("new links")]
    [TestCase("a week")]
    public void A_slot_becomes_free_and_a_late_report_does_not_take_it_back(string cause)
    {
        Assert.That(IsServed("phone"), Is.True);
        _fleet.Time.Advance(TimeSpan.FromHours(1));
        Assert.That(IsServed("phone"), Is.True);
        var late = new Command { ReportHardwareIds = _voter.Devices.NextReport() };

        _fleet.Time.Advance(TimeSpan.FromDays(cause == "a week" ? 7 : 0));
        Send(
            cause switch
            {
                "removal" => new Command
                {
                    RemoveHardwareIds = new() { User = Anna.Number, Hash = Slots.Devices[0].Hash },
                },
                "new links" => new Command
                {
                    PatchUser = new()
                    {
                        Name = "anna",
                        NewId = $"{Guid.AllBitsSet}",
                        GraceDays = 1,
                    },
                },
                _ => late,
            }
        );
        Send(late);

        Assert.That((IsServed("tablet"), IsServed("phone")), Is.EqualTo((true, false)));
    }

    [Test]
    public void A_device_that_updates_keeps_its_slot()
    {
        for (int day = 0; day < 20; day++)
        {
            Assert.That((IsServed("phone"), IsServed($"changing-{day}")), Is.EqualTo((true, false)));
            Report(_voter.Devices);
            _fleet.Time.Advance(TimeSpan.FromDays(1));
        }

        Assert.That(Slots.Devices, Has.One.Items);
    }

    [Test]
    public void After_the_limit_is_lowered_the_first_device_stays()
    {
        Send(
            new Command
            {
                PatchUser = new() { Name = "anna", Devices = 2 },
            }
        );
        Assert.That((IsServed("phone"), IsServed("tablet")), Is.EqualTo((true, true)));

        Send(
            new Command
            {
                PatchUser = new() { Name = "anna", Devices = 1 },
            }
        );

        Assert.That((IsServed("tablet"), IsServed("phone")), Is.EqualTo((false, true)));
    }

    [Test]
    public async Task Without_a_leader_a_voter_gives_out_the_free_slot_once_and_reports_it_later()
    {
        var proposer = new FleetProposer(new FakeRaft(new FakeLog()), _fleet.Time);
        var requests = new FleetRequests(_fleet.State, proposer, _fleet.Time);
        var cutOff = new DeviceAdmission(_fleet.State, requests, _fleet.Time, NullLogger<DeviceAdmission>.Instance);

        Task<DeviceVerdict> first = cutOff.AdmitAsync(Anna, Query("phone"), default);
        await _fleet.Time.AdvanceUntilAsync(() => first.IsCompleted, "the voter stops waiting");

        Assert.That(await first, Is.EqualTo(DeviceVerdict.Admitted));
        Assert.That(await cutOff.AdmitAsync(Anna, Query("tablet"), default), Is.EqualTo(DeviceVerdict.LimitReached));
        Assert.That(cutOff.NextReport(), Is.Not.Null, "this report is lost");
        Report(cutOff);
        Assert.That((IsServed("tablet"), IsServed("phone"), cutOff.NextReport()), Is.EqualTo((false, true, (ReportHardwareIds?)null)));
    }

    [TestCase("<script>")]
    [TestCase("идентификатор")]
    [TestCase("two words")]
    [TestCase("---")]
    [TestCase(null)]
    public void A_malformed_ID_counts_as_none(string? id)
    {
        Assert.That(IsServed(id ?? new string('a', 5_000)), Is.True);
        Assert.That(Slots.Devices, Is.Empty);
    }

    [Test]
    public void A_required_ID_refuses_other_apps_and_hides_the_pages_links_of_limited_users_only()
    {
        Send(new Command { SetHardwareIdMode = new() { Mode = HardwareIdMode.Require } });
        Assert.That((IsServed(""), IsServed("phone")), Is.EqualTo((false, true)));
        Assert.That(Page(), Does.Contain("Add to").And.Not.Contain(Credential));

        Send(
            new Command
            {
                PatchUser = new() { Name = "anna", Devices = 0 },
            }
        );

        Assert.That(
            (IsServed(""), IsServed("tablet"), _fleet.Fleet.Traffic.Users[Anna.Number].Slots),
            Is.EqualTo((true, true, DeviceSlots.None))
        );
        Assert.That(Page(), Does.Contain(Credential));

        string Page() => _voter.Subscribe(new SubscriptionQuery(FuzzFleet.Token) { Accept = "text/html" })!.Body;
    }

    [Test]
    public void An_upgraded_fleet_ignores_hardware_IDs()
    {
        _fleet.Reset(fleet => fleet with { AgreedKinds = [.. CommandKinds.Known.Where(kind => kind < 600)], HardwareIdMode = default });

        FleetData upgraded = CommandKinds.Agree(_fleet.Fleet, new AgreeOnKinds { Kinds = { CommandKinds.Known } }).Fleet;
        _fleet.Reset(_ => upgraded);

        Assert.That((upgraded.HardwareIdMode, IsServed("phone"), IsServed("tablet")), Is.EqualTo((HardwareIdMode.Off, true, true)));
    }

    private static string Decode(string text) => Encoding.UTF8.GetString(Convert.FromBase64String(text));

    private static SubscriptionQuery Query(string id) =>
        SubscriptionRequest
            .Read(
                Encoding.UTF8.GetBytes(
                    $"GET /{FuzzFleet.Token} HTTP/1.1\r\nX-HWID: {id}\r\nx-device-model: Pixel 9\r\n"
                        + "x-device-os: Android\r\nx-ver-os: 15\r\n\r\n"
                )
            )!
            .Queries[0];

    private bool IsServed(string id, FuzzVoter? voter = null) =>
        Decode((voter ?? _voter).Subscribe(Query(id))!.Body).Contains(Anna.Id, StringComparison.Ordinal);

    private void Report(DeviceAdmission devices) => Send(new Command { ReportHardwareIds = devices.NextReport() });

    private void Send(Command command) => Assert.That(new FleetProposer(_fleet.Raft, _fleet.Time).TryForward(command.Clone()), Is.True);
}
