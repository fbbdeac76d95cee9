using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Traffic.CountingFleet;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>A renamed user keeps everything but the name.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class UserRenamingTests
{
    private const string Key = "key";

    [Test]
    public void The_links_and_the_usage_stay_and_exit_nodes_see_no_change()
    {
        var fleet = new CountingFleet();
        fleet.Pass(40);
        (FleetUsers before, FleetUser anna) = (fleet.State.Users, fleet.Anna);

        fleet.Send(Rename(1, "Anna B"));

        FleetUser renamed = fleet.State.Users.Find(anna.SubscriptionToken, Start)!;
        Assert.That(fleet.State.Users.Users.Values, Is.EqualTo(new[] { anna with { Name = "Anna B" } }));
        Assert.That(Balance.Of(renamed, fleet.State.Traffic, Start).DownloadBytes, Is.EqualTo(40));
        Assert.That(fleet.State.Users.AccessChangesSince(before, Start, Start), Is.Empty);
        Assert.That(ExitUsers.Changes(before, fleet.State.Users, 1), Is.Empty);
    }

    [TestCase(1UL, "BEN", RefusalKind.AlreadyExists)]
    [TestCase(1UL, "two\nlines", RefusalKind.Invalid)]
    [TestCase(3UL, "carl", RefusalKind.NotFound)]
    [TestCase(1UL, "ANNA", null)]
    public void A_name_must_be_free_in_every_spelling(ulong user, string name, RefusalKind? refusal)
    {
        var fleet = new CountingFleet();
        var ben = new UserRecord { Name = "ben", Id = Guid.NewGuid().ToString() };
        fleet.Send(new Command { SaveUsers = new SaveUsers { Users = { ben } } });

        CommandReply reply = fleet.TrySend(Rename(user, name));

        Assert.That(reply.Accepted ? (RefusalKind?)null : reply.Refusal, Is.EqualTo(refusal));
    }

    [Test]
    public async Task A_signed_URL_and_later_imports_still_find_the_user()
    {
        using ImportFleet fleet = new(),
            restored = new();
        fleet.Secrets.Texts["marzban"] = Key;
        fleet.Import(PanelUser(quota: 1));
        ulong number = fleet["dora"].Number;
        fleet.Send(Rename(number, "eve"));
        fleet.Send(Rename(number, "fay"));
        var namesake = new UserRecord { Name = "dora", Id = Guid.NewGuid().ToString() };
        fleet.Send(new Command { SaveUsers = new SaveUsers { Users = { namesake } } });

        Assert.That(fleet.Import(PanelUser(quota: 2), new(Overwrite: true)).Complete, Is.True);
        using var export = new MemoryStream();
        await UserExport.WriteJsonAsync(export, fleet.Inner.Fleet, fleet.Secrets, Start);
        restored.Import(export.ToArray());

        Assert.That((fleet["fay"].QuotaBytes, fleet["dora"].QuotaBytes), Is.EqualTo((2UL, 0UL)));
        Assert.That((Owner(fleet, "dora"), Owner(restored, "dora")), Is.EqualTo(("fay", "fay")));
        Assert.That(Owner(fleet, "fay"), Is.Null, "the panel signed this URL for another user");
        Assert.That(ExitUsers.Anonymize(fleet["fay"]).PanelToken, Does.Not.Contain("dora"));
    }

    private static Command Rename(ulong user, string name) =>
        new()
        {
            RenameUser = new RenameUser { User = user, NewName = name },
        };

    private static string PanelUser(int quota) =>
        $$"""
            [{ "username": "dora", "data_limit": {{quota}}, "created_at": "2023-01-01T00:00:00",
               "proxies": { "vless": { "id": "0b7e3f0e-6f0a-4a53-9d0c-1f4d2c7a9b11" } } }]
            """;

    private static string? Owner(ImportFleet fleet, string signedName)
    {
        string text = Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{signedName},1700000000"));
        string token = text + Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text + Key)))[..10];
        return PanelTokens.Find(fleet.Users, token, fleet.Secrets.Read, Start)?.Name;
    }
}
