using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>The bounds of the idempotency records and of the audit log.</summary>
public sealed class RequestRecordTests
{
    private const long Now = FleetBuilder.Time;
    private static readonly ByteString Large = ByteString.CopyFrom(new byte[IdempotencyRecords.MaxResultBytes]);

    [Test]
    public void A_record_keeps_its_first_result_for_24_hours()
    {
        IdempotencyRecords records = IdempotencyRecords
            .None.With(Key("a", 1), ByteString.Empty, Now)
            .With(Key("a", 1), ByteString.CopyFromUtf8("first"), Now)
            .With(Key("a", 1), ByteString.CopyFromUtf8("second"), Now);
        long end = Now + (24 * TimeSpan.MillisecondsPerHour);

        Assert.That(records.Find(Key("a", 1), end - 1)?.Result.ToStringUtf8(), Is.EqualTo("first"));
        Assert.That(records.Find(Key("b", 1), Now), Is.Null);
        Assert.That(records.Find(Key("a", 1), end), Is.Null);
        Assert.That(records.With(Key("b", 1), Large, end).All.Select(record => record.Key.Caller), Is.EqualTo(["b"]));
    }

    [Test]
    public void Busy_callers_evict_only_their_own_records([Values(1, 9)] int callers)
    {
        IdempotencyRecords records = IdempotencyRecords.None.With(Key("quiet", 0), Large, Now);
        for (int number = 0; number < 200 * callers; number++)
        {
            records = records.With(Key($"busy {number % callers}", number), Large, Now);
        }

        Assert.That(records.Find(Key("quiet", 0), Now), Is.Not.Null);
        Assert.That(records.Find(Key("busy 0", 199 * callers), Now), Is.Not.Null);
        Assert.That(
            records.All.Where(record => record.Key.Caller != "quiet").Sum(record => record.CalculateSize()),
            Is.AtMost(Math.Min(IdempotencyRecords.MaxBytes, callers * IdempotencyRecords.MaxBytesPerCaller))
        );
    }

    [Test]
    public void A_used_key_refuses_the_command_also_after_a_snapshot()
    {
        FleetState state = Create(FleetBuilder.Agree());
        Assert.That(state.Send(Change("a", "drain", Key("a", 1))).Accepted, Is.True);
        var restored = new FleetState();
        restored.Restore(new MemoryStream(FleetSnapshotCodec.Encode(state.View).ToByteArray()));

        Assert.That(restored.Send(Change("a", "drain", Key("a", 1))).Accepted, Is.False);
        Assert.That(restored.Send(Change("a", "drain", Key("a", 2))).Accepted, Is.True);
    }

    [Test]
    public void Before_the_upgrade_is_finished_the_new_fields_change_nothing()
    {
        FleetState current = Create(FleetBuilder.AgreeBefore(Command.KindOneofCase.RecordRequest));
        FleetState older = Create(FleetBuilder.AgreeBefore(Command.KindOneofCase.RecordRequest));

        current.Send(Change("a", "drain", Key("a", 1), isSecurityEvent: true));
        older.Send(Change("a", "drain"));

        Assert.That(FleetSnapshotCodec.Encode(current.View), Is.EqualTo(FleetSnapshotCodec.Encode(older.View)));
    }

    [Test]
    public void Bulk_work_evicts_no_other_security_event([Values] bool isSecurityWork)
    {
        FleetState state = Create(FleetBuilder.Agree());
        state.Send(Change("root", "createToken (name=x)", isSecurityEvent: true));
        for (int number = 0; number < 2 * FleetLimits.AuditEntries; number++)
        {
            state.Send(Change("root", $"bulk (name={number})", isSecurityEvent: isSecurityWork));
        }

        Assert.That(state.View.Fleet.Access.Audit[0].Action, Is.EqualTo("createToken (name=x)"));
        Assert.That(state.View.Fleet.Access.Audit, Has.Count.AtMost(FleetLimits.AuditEntries + 1));
    }

    private static IdempotencyKey Key(string caller, int number)
    {
        var hash = ByteString.CopyFrom(SHA256.HashData(BitConverter.GetBytes(number)));
        return new IdempotencyKey
        {
            Caller = caller,
            Id = hash,
            Fingerprint = hash,
        };
    }

    private static FleetState Create(Command agreement)
    {
        var state = new FleetState();
        state.Send(agreement);
        state.Send(FleetBuilder.Register(1));
        return state;
    }

    private static Command Change(string author, string action, IdempotencyKey? key = null, bool isSecurityEvent = false) =>
        new()
        {
            Author = author,
            Action = action,
            IdempotencyKey = key,
            IsSecurityEvent = isSecurityEvent,
            DrainNode = new DrainNode { Name = "n1" },
        };
}
