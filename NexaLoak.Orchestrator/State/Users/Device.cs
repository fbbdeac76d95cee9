using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>An address from which a user is connected, as far as the fleet knows it.</summary>
/// <param name="Number">Grows from one device to the next that comes.</param>
/// <param name="Servers">Where it is connected, by name.</param>
internal sealed record Device(ulong Number, ImmutableSortedSet<string> Servers);
