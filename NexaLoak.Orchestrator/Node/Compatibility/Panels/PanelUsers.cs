using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>The users of another panel.</summary>
/// <param name="Users">Those that the fleet can take over.</param>
/// <param name="Others">Names of those that have no UUID.</param>
/// <param name="Key">By which key the panel signs the addresses of subscriptions; empty when the file does not tell.</param>
internal sealed record PanelUsers(IReadOnlyList<UserRecord> Users, IReadOnlyList<string> Others, string Key);
