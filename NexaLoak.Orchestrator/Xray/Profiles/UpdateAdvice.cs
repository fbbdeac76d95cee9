namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>How a user switches on an app's automatic updates.</summary>
internal enum UpdateAdvice
{
    InSettings,
    BySwitch,
    ByInterval,
}
