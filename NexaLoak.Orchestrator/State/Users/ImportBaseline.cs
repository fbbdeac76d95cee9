using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>What a panel had for a user at the last import.</summary>
/// <param name="User">The user's number. The user may have been removed since.</param>
/// <param name="Settings">A hash of each setting.</param>
internal readonly record struct ImportBaseline(ulong User, ImmutableArray<uint> Settings);
