using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Secrets.Exposure;

/// <summary>Records the values that a compromised server held. A credential is exposed for as long as it has one of them.</summary>
internal static class Leaks
{
    private const int MaxHistory = 256;
    private const int MaxDepartures = 64;
    private const int MaxExpulsions = 32;

    /// <summary>Whether values are recorded. Until an upgrade is finished, whatever is older than a seizure counts as exposed.</summary>
    public static bool AreRecorded(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.RenewUsers);

    /// <summary>The compromised servers.</summary>
    public static IEnumerable<ExposureRecord> Servers(FleetData fleet) =>
        AreRecorded(fleet)
            ? fleet.Leaks.Exposures
            : fleet.Membership.Seizures.Select(seizure => new ExposureRecord
            {
                Server = seizure.Key,
                WasVoter = seizure.Value.WasVoter,
                TimeUnixMs = seizure.Value.TimeUnixMs,
            });

    /// <summary>The names that refer to a compromised server, or to one that has left and can still be declared so.</summary>
    public static IEnumerable<string> FormerServers(FleetData fleet) =>
        fleet.Membership.Seizures.Keys.Union(fleet.Leaks.Departures.Select(server => server.Server));

    /// <summary>The first compromised server that held one of its values; <c>null</c> for none.</summary>
    public static ExposureRecord? Find(FleetData fleet, Credential credential) =>
        Servers(fleet)
            .FirstOrDefault(server =>
                server.HasFingerprints
                    ? credential.Values.Any(value => Fingerprints.Contains(server.Fingerprints, value))
                    : credential.Values.Length > 0 && credential.WasOn(server)
            );

    /// <summary>Whether a compromised server held the value that was set last.</summary>
    public static bool IsExposed(FleetData fleet, string secret) =>
        Find(fleet, Credential.OfSecret(fleet, RevisionSecrets.Latest(fleet, secret))) is not null;

    /// <summary>Records what a server held until the record's time.</summary>
    public static FleetData Record(FleetData fleet, ExposureRecord server, long declaredUnixMs)
    {
        IEnumerable<ulong> held = Credential
            .In(fleet)
            .Append(Credential.Of(fleet, fleet.VpnRollout.PreviousDocument ?? VpnDocument.None))
            .Concat(fleet.LiveDocuments.Where(config => config.Inputs.Values.Length > 0).Select(config => Credential.Of(fleet, config)))
            .Where(credential => credential.WasOn(server))
            .SelectMany(credential => credential.Values)
            .Concat(server.WasVoter ? fleet.Leaks.History : [])
            .Concat(ExposedUsers.ValuesBefore(fleet, server.TimeUnixMs))
            .Where(value => !fleet.Leaks.Exposures.Any(earlier => Fingerprints.Contains(earlier.Fingerprints, value)));
        LeaksRecord leaks = Without(fleet.Leaks, server.Server);
        if (AreRecorded(fleet) && Fingerprints.Pack(held) is { IsEmpty: false } values)
        {
            leaks.Exposures.Add(new ExposureRecord(server) { TimeUnixMs = declaredUnixMs, Fingerprints = values });
        }

        return fleet with
        {
            Leaks = leaks,
        };
    }

    /// <summary>Remembers a server that leaves, so that it can be declared compromised later.</summary>
    public static FleetData NoteDeparture(FleetData fleet, ExposureRecord server)
    {
        LeaksRecord leaks = Without(fleet.Leaks, server.Server);
        leaks.Departures.Add(server);
        if (leaks.Departures.Count > MaxDepartures)
        {
            leaks.Departures.RemoveAt(0);
        }

        return fleet with
        {
            Leaks = leaks,
        };
    }

    /// <summary>Keeps an expulsion for the exit nodes, which verify it.</summary>
    public static FleetData Expel(FleetData fleet, Expulsion expulsion)
    {
        LeaksRecord leaks = fleet.Leaks.Clone();
        leaks.Expulsions.Add(expulsion);
        if (leaks.Expulsions.Count > MaxExpulsions)
        {
            leaks.Expulsions.RemoveAt(0);
        }

        return fleet with
        {
            Leaks = leaks,
        };
    }

    /// <summary>Keeps the fingerprints that came with a command, and records earlier seizures when an upgrade is finished.</summary>
    public static Transition Observe(FleetData before, Transition done, Command command) =>
        !done.Reply.Accepted || !AreRecorded(done.Fleet) ? done
        : !AreRecorded(before)
            ? done with
            {
                Fleet = Servers(before).Aggregate(done.Fleet, (fleet, server) => Record(fleet, server, server.TimeUnixMs)),
            }
        : command.SecretValues is { } values ? done with { Fleet = Describe(before, done.Fleet, values) }
        : done;

    private static FleetData Describe(FleetData before, FleetData fleet, SecretValues values)
    {
        (string oldName, string newName) = (RevisionSecrets.Latest(before, values.Name), RevisionSecrets.Latest(fleet, values.Name));
        ulong[] replaced = Fingerprints.Unpack(values.Replaced);
        LeaksRecord leaks = fleet.Leaks.Clone();
        leaks.History.Clear();

        // A rollback may drop a pending value without replacing it.
        leaks.History.Add(
            fleet
                .Leaks.History.Union(replaced)
                .Union(newName == values.Name ? [] : Fingerprints.Unpack(values.Current))
                .TakeLast(MaxHistory)
        );

        // The values of a secret that an earlier version set become known only now.
        if (
            before.Secrets.Secrets.GetValueOrDefault(oldName)?.Values is null
            && Find(before with { Leaks = leaks }, Credential.OfSecret(before, oldName)) is { } server
        )
        {
            server.Fingerprints = Fingerprints.Pack([.. Fingerprints.Unpack(server.Fingerprints), .. replaced]);
        }

        ImmutableSortedDictionary<string, SealedSecret> all = fleet.Secrets.Secrets;
        all = all.TryGetValue(newName, out SealedSecret? secret) ? all.SetItem(newName, secret with { Values = values.Current }) : all;
        return fleet with { Leaks = leaks, Secrets = fleet.Secrets with { Secrets = all } };
    }

    private static LeaksRecord Without(LeaksRecord leaks, string departed) =>
        new()
        {
            Exposures = { leaks.Exposures },
            Departures = { leaks.Departures.Where(server => server.Server != departed) },
            History = { leaks.History },
            Expulsions = { leaks.Expulsions },
        };
}
