using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Features.Membership.Voting;

/// <summary>One change of who votes.</summary>
/// <param name="Comes">Who is to vote; <c>null</c> for nobody.</param>
/// <param name="Goes">Who is to vote no more; <c>null</c> for nobody.</param>
internal sealed record VoterChange(FleetNode? Comes, FleetNode? Goes);
