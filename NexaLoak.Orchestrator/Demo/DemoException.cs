namespace NexaLoak.Orchestrator.Demo;

/// <summary>The fleet did not do what it must. The message is one line.</summary>
internal sealed class DemoException(string message) : Exception(message)
{
    public static DemoException NeedsV2Ray() => new("This scenario needs V2Ray. Run: apt-get install v2ray");
}
