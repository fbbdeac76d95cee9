namespace NexaLoak.Orchestrator.Api;

/// <summary>How much passes through the fleet, in bytes of both ways.</summary>
/// <param name="Online">Users who are connected and do something.</param>
/// <param name="Day">In the last 24 hours.</param>
/// <param name="Week">In seven days.</param>
/// <param name="Month">In thirty days.</param>
/// <param name="Crashes">How often servers crashed in thirty days.</param>
/// <param name="Bans">How often servers were banned in thirty days.</param>
/// <param name="Text">The same in words.</param>
internal sealed record TrafficStatus(int Online, ulong Day, ulong Week, ulong Month, ulong Crashes, ulong Bans, string Text);
