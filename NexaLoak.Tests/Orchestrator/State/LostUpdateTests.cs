using Google.Protobuf;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using Raft.Core.Log;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>A change that is made on outdated state does not undo one that was acknowledged.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class LostUpdateTests
{
    private const string FirstId = "00000000-0000-4000-8000-000000000001";
    private const string SecondId = "00000000-0000-4000-8000-000000000002";

    [Test]
    public async Task Changes_at_lagging_voters_all_take_effect([Values] bool hasPatches)
    {
        FakeLog log = Fleet(hasPatches);

        await SendFromLaggingVotersAsync(
            log,
            new Command { PatchUser = new PatchUser { Name = "anna", IsOff = true } },
            new Command { PatchUser = new PatchUser { Name = "anna", NewId = SecondId } },
            new Command { PatchUser = new PatchUser { Name = "anna", QuotaBytes = 50 } },
            new Command { PatchUser = new PatchUser { Name = "anna", ResetsUsage = true } },
            new Command { PatchUser = new PatchUser { Name = "anna", Note = "" } },
            new Command { PatchPool = new PatchPool { Country = "de", Name = "berlin.example.com", Least = 1 } },
            new Command { PatchPool = new PatchPool { Country = "de", DefaultName = "de.example.com", Most = 4 } });

        FleetUser anna = log.State.View.Fleet.Users.Users["anna"];
        Assert.That((anna.IsOff, anna.Id, anna.QuotaBytes, anna.UsedBytes, anna.Note), Is.EqualTo((true, SecondId, 50UL, 0UL, "")));
        Assert.That(log.State.View.Fleet.Pools.Pools["de"], Is.EqualTo(new Pool("de", "berlin.example.com", 1, 4, Strategy.Unspecified)));
    }

    [Test]
    public async Task An_edit_at_a_lagging_voter_does_not_bring_a_removed_user_back([Values] bool hasPatches)
    {
        FakeLog log = Fleet(hasPatches);

        OperatorException? refusal = await Assert.ThrowsAsync<OperatorException>(() => SendFromLaggingVotersAsync(
            log,
            new Command { RemoveUsers = new RemoveUsers { Names = { "anna" } } },
            new Command { PatchUser = new PatchUser { Name = "anna", Note = "paid" } }));

        Assert.That(refusal?.Message, Does.StartWith("There is no user anna"));
        Assert.That(log.State.View.Fleet.Users.Users, Is.Empty);
    }

    [Test]
    public async Task A_repeated_import_keeps_later_edits_but_an_old_log_replays_unchanged([Values] bool hasPatches)
    {
        FakeLog log = Fleet(hasPatches);

        await SendFromLaggingVotersAsync(log, new Command { PatchUser = new PatchUser { Name = "anna", IsOff = true } }, Import());

        Assert.That(log.State.View.Fleet.Users.Users["anna"].IsOff, Is.EqualTo(hasPatches));
    }

    [Test]
    public async Task A_retried_renewal_keeps_the_grace_period()
    {
        FakeLog log = Fleet(hasPatches: true);
        var renew = new Command { PatchUser = new PatchUser { Name = "anna", NewId = SecondId, GraceDays = 3 } };

        await SendFromLaggingVotersAsync(log, renew, renew);

        Assert.That(log.State.View.Fleet.Users.Users["anna"].LastId, Is.EqualTo(FirstId));
    }

    [Test]
    public void A_command_computed_before_the_operators_change_is_refused_once_all_nodes_check_revisions(
        [Values("secret", "engine", "ban", "guest")] string subject, [Values] bool hasPatches)
    {
        FakeLog log = Fleet(hasPatches);
        (Command computed, Command operators) = Conflict(subject);
        computed.BasedOn(log.State.View.Fleet);
        Assert.That(log.Send(operators).Reason, Is.Empty);

        Assert.That(log.Send(computed).Reason, hasPatches ? Does.StartWith("Another change") : Is.Empty);
        Assert.That(log.Send(computed.BasedOn(log.State.View.Fleet)).Reason, Is.Empty);
    }

    private static (Command Computed, Command Operators) Conflict(string subject)
    {
        var key = ByteString.CopyFrom(new byte[32]);
        return subject switch
        {
            "secret" => (
                new Command { SetSecret = new SetSecret { Name = "domain-tls", Sealed = key, Author = "the fleet" } },
                new Command { SetSecret = new SetSecret { Name = "domain-tls", Sealed = key, Author = "root" } }),
            "engine" => (
                new Command { PinEngine = new PinEngine { Name = "V2Ray 5" } },
                new Command { PinEngine = new PinEngine { Name = "V2Ray 4" } }),
            "ban" => (
                new Command { JudgeBan = new JudgeBan { Name = "n1", State = BanState.None } },
                new Command { SettleBan = new SettleBan { Name = "n1", IsBanned = true } }),
            _ => (
                new Command { RemoveGuest = new RemoveGuest { Id = 1_000 } },
                new Command { AddGuest = new AddGuest { Id = 1_000, Name = "laptop", Key = key, SharedKey = key, Gate = "n1" } }),
        };
    }

    private static Command Import() => new()
    {
        SaveUsers = new SaveUsers { AreNew = true, Users = { new UserRecord { Name = "anna", Id = FirstId, Note = "x", UsedBytes = 7 } } },
    };

    private static FakeLog Fleet(bool hasPatches)
    {
        var log = new FakeLog();
        log.Send(hasPatches ? FleetBuilder.Agree() : FleetBuilder.AgreeBefore(Command.KindOneofCase.PatchUser));
        log.Send(FleetBuilder.Register(1));
        log.Send(Import());
        return log;
    }

    // Each command goes to a voter that has applied none of the others, and catches up only at a read barrier.
    private static async Task SendFromLaggingVotersAsync(FakeLog log, params Command[] commands)
    {
        (Command, FleetState)[] voters = [.. commands.Select(command => (command, CatchUp(new FleetState())))];
        foreach ((Command command, FleetState replica) in voters)
        {
            var raft = new FakeRaft(log) { OnBarrier = () => CatchUp(replica) };
            raft.Lead(1);
            TimeProvider time = TimeProvider.System;
            using var updates = new FleetUpdates(raft, replica, new FleetRequests(replica, new FleetProposer(raft, time), time), time);
            await updates.SendAsync(command, CancellationToken.None);
        }

        FleetState CatchUp(FleetState replica)
        {
            foreach ((ulong term, byte[] entry) in log.Entries.Skip((int)replica.View.AppliedIndex))
            {
                replica.Apply(new Entry(term, replica.View.AppliedIndex + 1, EntryType.Command, entry));
            }

            return replica;
        }
    }
}
