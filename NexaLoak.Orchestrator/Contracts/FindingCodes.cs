namespace NexaLoak.Orchestrator.Contracts;

/// <summary>The stable codes of the findings that programs wait for. Never change them.</summary>
internal static class FindingCodes
{
    public const string BanSuspected = "ban_suspected";
    public const string NetworkIsolated = "network_isolated";
    public const string TrafficCollapsed = "traffic_collapsed";
    public const string UpgradeUnfinished = "upgrade_unfinished";
    public const string VoterLost = "voter_lost";
    public const string VoterNotReplaced = "voter_not_replaced";
}
