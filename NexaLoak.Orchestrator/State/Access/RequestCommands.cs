using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Access;

/// <summary>The replicated part of the request pipeline: deduplication, the audit log and stored results.</summary>
internal static class RequestCommands
{
    /// <summary>Whether the fleet keeps idempotency records, and keeps security events apart in the audit log.</summary>
    public static bool AreRecorded(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.RecordRequest);

    /// <summary>Applies a command at most once, and audits it if it comes from a caller.</summary>
    public static Transition ApplyOnce(FleetData fleet, Command command, Func<Transition> apply)
    {
        bool isAudited = command.Action.Length > 0 && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SaveToken);
        if (isAudited && fleet.Access.HasDone(command.RequestId))
        {
            return Transition.Accepted(fleet);
        }

        IdempotencyKey? key = AreRecorded(fleet) ? command.IdempotencyKey : null;
        if (key is not null && !IsValid(key))
        {
            return Transition.Invalid(fleet, "The idempotency key is malformed.");
        }

        if (key is not null && fleet.Access.Requests.Find(key, command.TimeUnixMs) is not null)
        {
            return Transition.Refused(fleet, "An earlier request has used this idempotency key.");
        }

        Transition done = apply();
        if (!done.Reply.Accepted || (!isAudited && key is null))
        {
            return done;
        }

        FleetAccess access = isAudited ? done.Fleet.Access.With(command, AreRecorded(fleet) && command.IsSecurityEvent) : done.Fleet.Access;
        access = key is null ? access : access with { Requests = access.Requests.With(key, ByteString.Empty, command.TimeUnixMs) };
        return done with { Fleet = done.Fleet with { Access = access } };
    }

    /// <summary>Stores a request's result. Without a key the command only carries an audit entry.</summary>
    public static Transition Record(FleetData fleet, RecordRequest record, CommandOrigin origin)
    {
        if (record.Key is null)
        {
            return Transition.Accepted(fleet);
        }

        if (!IsValid(record.Key) || record.Result.Length > IdempotencyRecords.MaxResultBytes)
        {
            return Transition.Invalid(fleet, "The idempotency key is malformed, or the result is too large.");
        }

        IdempotencyRecords requests = fleet.Access.Requests.With(record.Key, record.Result, origin.TimeUnixMs);
        return Transition.Accepted(fleet with { Access = fleet.Access with { Requests = requests } });
    }

    private static bool IsValid(IdempotencyKey key) =>
        FleetRules.IsText(key.Caller) && key.Id.Length == SHA256.HashSizeInBytes && key.Fingerprint.Length == SHA256.HashSizeInBytes;
}
