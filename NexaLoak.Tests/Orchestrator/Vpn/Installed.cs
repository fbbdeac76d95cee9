using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The real engines on this machine.</summary>
internal static class Installed
{
    private static readonly Lazy<string> AttachableV2Ray = new(FindAttachableV2Ray);

    /// <summary>Returns the engine, or skips the test.</summary>
    public static Engine Require(bool isXray) =>
        isXray
            ? new Engine(Prerequisites.Program("xray"), EngineKind.Xray, new Version(26, 5))
            : new Engine(AttachableV2Ray.Value, EngineKind.V2Ray, new Version(4, 34));

    /// <summary>
    /// Debian's binary has the capability to bind low ports, so only a parent with that capability may close its sockets, as root and the
    /// package's service do. An ordinary user gets a copy without it.
    /// </summary>
    private static string FindAttachableV2Ray()
    {
        string program = Prerequisites.Program(V2Ray.Program);
        if (Environment.IsPrivilegedProcess)
        {
            return program;
        }

        string copy = Path.Combine(AppContext.BaseDirectory, "engines", "v2ray");
        ProgramRun.CheckAsync("install", "-D", program, copy).GetAwaiter().GetResult();
        return copy;
    }
}
