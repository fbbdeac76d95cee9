using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>Turns leak containment on, decides about a suspect, and turns it off. The exit nodes exist only in the state.</summary>
internal sealed class ContainmentSteps(EmbeddedFleet fleet, DashboardDriver page)
{
    private const string Card = "containment";
    private const string BannedAddress = "192.0.2.7";

    private static long Now => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>Starts on the page of the servers.</summary>
    public async Task RunAsync(string suspect)
    {
        await TurnOnAsync();
        ulong user = fleet.State.Users.Users[suspect].Number;
        await page.TapAsync("Quarantine a user");
        await page.TypeAsync("Name", suspect);
        await Eventually.HoldsAsync(() => TryRecordBanAsync(user), "the controller has not revised the plan in between");
        await page.AnswerAsync("Quarantine");
        await page.ShowsAsync($"{suspect} · in quarantine");
        await page.TapAsync("Knew 1 banned address");
        await page.ShowsAsync($"{BannedAddress} was banned at ");
        await page.InspectAsync("suspects");
        Assert.That(await page.ReadAsync("document.images.length"), Is.EqualTo("0"));
        Assert.That(fleet.State.Containment.Rulings[user].Kind, Is.EqualTo(RulingKind.QuarantinedByOperator));

        await ConfirmAsync("Trust");
        await page.ShowsAsync($"{suspect} · trusted");
        await ConfirmAsync("Release");

        // The user stays in the list, because no exit node has an address that works.
        await page.ShowsAsync($"{suspect} · cleared");
        Assert.That(fleet.State.Containment.Rulings[user].Kind, Is.EqualTo(RulingKind.Released));

        await ConfirmAsync("Turn off");
        Assert.That(fleet.State.Containment.IsOn, Is.False);
    }

    private async Task TurnOnAsync()
    {
        await page.TapAsync("Turn on", card: Card);
        await page.TypeAsync("New addresses per day", "5");
        await page.TapAsync("Preview");
        await page.ShowsAsync("needs 4 exit nodes");
        foreach (int node in (int[])[5, 6, 7, 8])
        {
            var register = new RegisterNode
            {
                Name = $"n{node}",
                Address = $"127.0.0.{node}",
                ServicePort = (uint)Alone.FreePort(),
            };
            CommandReply reply = await ProposeAsync(new Command { RegisterNode = register }, proposer: (ulong)node);
            Assert.That(reply.Accepted, Is.True, reply.Reason);
        }

        await page.TapAsync("Preview");
        await page.ShowsAsync("n5, n6, n7, n8");
        await page.InspectAsync("containment");
        Assert.That(fleet.State.Containment.IsOn, Is.False, "a preview changes nothing");
        await page.AnswerAsync("Turn on");
        Assert.That(fleet.State.Containment.AddressesPerDay, Is.EqualTo(5));

        ulong audited = fleet.State.Access.Audited;
        await page.TapAsync("Edit", card: Card);
        await page.AnswerAsync("Preview");
        Assert.That(fleet.State.Access.Audited, Is.EqualTo(audited), "an unchanged form sends nothing");
    }

    private async Task ConfirmAsync(string action)
    {
        await page.TapAsync(action, card: Card);
        await page.AnswerAsync(action);
    }

    private async Task<bool> TryRecordBanAsync(ulong user)
    {
        var grant = new GrantRecord
        {
            First = user,
            End = user + 1,
            SinceUnixMs = Now,
        };
        var address = new GivenAddressRecord
        {
            Address = BannedAddress,
            EndedUnixMs = Now,
            IsEvidence = true,
            Grants = { grant },
        };
        var revise = new ReviseContainment { Version = fleet.State.Containment.Version, Addresses = { address } };
        return (await ProposeAsync(new Command { ReviseContainment = revise })).Accepted;
    }

    private async Task<CommandReply> ProposeAsync(Command command, ulong? proposer = null)
    {
        IRaft raft = fleet.ServicesOf(0).GetRequiredService<IRaft>();
        (command.Proposer, command.Term, command.TimeUnixMs) = (proposer ?? raft.Id.Value, raft.Status.Term, Now);
        return CommandReply.Parser.ParseFrom((await raft.ProposeAsync(command.ToByteArray(), CancellationToken.None)).Reply.Span);
    }
}
