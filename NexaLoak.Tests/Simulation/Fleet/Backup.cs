using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A backup of the state, with the key to its secrets.</summary>
internal sealed record Backup(FleetData Fleet, StateKey Key, ulong Term, TimeSpan At)
{
    public static Backup Of(World world) =>
        new(world.Fleet, world.Log.Leader!.Process!.Get<SecretStore>().KeyIn(world.Fleet.Secrets)!, world.Log.Term, world.Now);

    /// <summary>The state that 'nexaloak restore' writes for a new voter.</summary>
    public FleetData RestoreOn(Server voter, long nowUnixMs)
    {
        SecretStore store = voter.Process!.Get<SecretStore>();
        var sealKey = ByteString.CopyFrom(voter.Process.Get<SealKey>().Public);
        var next = StateKey.Create(Key.Number + 1);
        FleetData fleet = Restoration.Of(Fleet, voter.RaftId, nowUnixMs);
        FleetSecrets old = fleet.Secrets;
        return fleet with
        {
            Secrets = new FleetSecrets
            {
                Version = old.Version + 1,
                KeyNumber = next.Number,
                Boxes = FleetSecrets.None.Boxes.Add(voter.Name, new KeyBox(sealKey, store.BoxFor(next, voter.Name, sealKey))),
                Secrets = old.Secrets.SetItems(
                    store
                        .Reseal(old, Key, next)
                        .Select(one => KeyValuePair.Create(one.Name, old.Secrets[one.Name] with { Sealed = one.Sealed }))
                ),
            },
        };
    }
}
