using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record VpnTemplateResponse(
    ulong Version,
    [property: Description("The text as it was set, including comments, but with its private values sealed.")] string Content,
    string Author,
    DateTimeOffset UpdatedAt
);

internal sealed record VpnTemplateRequest([property: Sensitive, Description("The text of the file.")] string Content) : ForceRequest
{
    [Description("New or changed geo files that its rules name. See uploadVpnFile.")]
    public IReadOnlyList<VpnFile>? Files { get; init; }
}

internal sealed record VpnFile([property: Description("As in the rules, such as geosite_IR.dat.")] string Name, string Sha256);

internal sealed record VpnFileResponse(string Sha256);

internal sealed record LinkTestRequest(
    [property: Sensitive, Description("Up to 20 share links or subscription URLs. Each goes to this server, whatever its host.")]
        IReadOnlyList<string> Links
);

internal sealed record LinkTestResponse(
    [property: Description("For each link: works, fails, untested, or for a URL with an invalid certificate, untrusted.")]
        IReadOnlyList<string> Results
);

internal sealed record VpnTemplateUpdateResponse(
    ulong Version,
    [property: Description("False if the fleet already had this text.")] bool Changed,
    [property: Description("The engine that accepted it. Null if this node does not run its VPN service.")] string? TestedBy,
    string? Warning,
    [property: Description("Whether it is tested on one server before the others use it. See getVpnRollout.")] bool RollingOut,
    [property: Description("What works with each inbound.")] IReadOnlyList<VpnInbound>? Inbounds = null,
    [property: Description("The warnings of the engine's config test.")] IReadOnlyList<string>? EngineWarnings = null,
    [property: Description("Servers that changes do not reach for now.")] IReadOnlyList<string>? UnreachedServers = null,
    [property: Description("Null if no user is affected.")] AccessImpact? Impact = null,
    [property: Description("Names the firewall rules that would each stop all users. Null for none.")] string? SharedRules = null,
    [property: Description("What comes with it: sealed values, geo files and new paths.")] IReadOnlyList<string>? Notes = null
);

internal sealed record VpnRolloutResponse(
    [property: Description("What is being rolled out, or is about to be. Null if nothing is.")] string? Change,
    [property: Description("How far that rollout is, as text.")] string? Progress,
    [property: Description("What was rolled back. Null once it is dismissed or corrected.")] string? RolledBack,
    [property: Description("Why it was rolled back.")] string? Cause,
    [property: Description("A text that changes whenever a change becomes stable.")] string? StableRevision = null,
    [property: Description("Servers that changes do not reach for now.")] IReadOnlyList<string>? UnreachedServers = null,
    [property: Description("Whether no leader has confirmed this response. A rollout needs one.")] bool Stale = false,
    [property: Description("Of a forced change. Null if no user is affected.")] AccessImpact? Impact = null
);

internal sealed record VpnConfigResponse([property: Description("The engine's JSON config, without secrets.")] string Content);

internal sealed record VpnStatusResponse(
    [property: Description("Why this node does not use the latest template. Null if it does.")] string? TemplateError
);

internal sealed record InboundsResponse(
    IReadOnlyList<InboundStatus> Inbounds,
    [property: Description("Whether another config is being rolled out, or is queued.")] bool IsChanging = false
);

internal sealed record InboundStatus(
    [property: Description("The tag, or the protocol and the port.")] string Name,
    string Protocol,
    [property: Description("The port in users' links. Without a link, the port or socket in the config.")] string Port,
    [property: Description("Null if it has no link.")] string? Transport,
    [property: Description("tls or reality. Null for neither, and if it has no link.")] string? Security,
    [property: Description("The apps of the subscription page that can use it.")] IReadOnlyList<string> Apps,
    [property: Description("Servers whose end-to-end check passes through it.")] IReadOnlyList<string> WorkingServers,
    [property: Description("Servers where that check fails, or whose VPN service is down.")] IReadOnlyList<string> FailingServers,
    [property: Description("The ways in which apps connect to it.")] IReadOnlyList<ClientPathStatus>? Paths = null
);

internal sealed record VpnServiceResponse(
    string Server,
    [property: Description("The requested state. The server applies it shortly afterwards.")] bool Stopped
);

internal sealed record EngineResponse(
    [property: Description("The version in use, such as 'V2Ray 4.34.0'. Null while no node runs its VPN service.")] string? Name,
    [property: Description("A version that one server tests before the others use it.")] EngineCanary? Canary,
    IReadOnlyList<EngineInstallation> Installations,
    [property: Description("Why the last canary failed.")] string? Failure,
    [property: Description("A version that an operator has asked for, until its rollout ends. See getVpnRollout.")] string? Requested,
    [property: Description("The files that the fleet distributes.")] IReadOnlyList<EngineFile> Files,
    [property: Description("Servers that can't get the version in use or the requested one.")] IReadOnlyList<MissingEngine> Missing,
    [property: Description("Architectures whose file the requested version waits for.")] IReadOnlyList<string> AwaitedArchitectures,
    [property: Description("Null if no user is affected.")] AccessImpact? Impact = null
);

internal sealed record EnginePinRequest(string Name) : ForceRequest;

internal sealed record EngineFile(string Name, string Architecture, string Sha256, long SizeBytes);

internal sealed record MissingEngine(string Server, string Name, string Error);

internal sealed record EngineFileRequest(
    [property: Description("The file's version. Needed only if this voter has another architecture.")] string? Version = null,
    [property: OneOf("xray", "v2ray"), Description("Which engine that version is of. The default is xray.")] string? Engine = null
) : ForceRequest;

internal sealed record EngineReleaseRequest(
    [property: Description("Such as 26.7.28, or latest.")] string Version,
    [property: OneOf("xray", "v2ray"), Description("The default is xray.")] string? Engine = null,
    [property: Description("A mirror of the engine's releases page on GitHub.")] string? BaseUrl = null
) : ForceRequest;

internal sealed record EngineCanary(string Name, string Server, DateTimeOffset EndsAt);

internal sealed record EngineInstallation(
    string Server,
    string Name,
    [property: Description("Whether the version has failed or was replaced, so that it is not rolled out automatically.")] bool Retired
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(ForceRequest))]
[JsonSerializable(typeof(VpnFileResponse))]
[JsonSerializable(typeof(LinkTestRequest))]
[JsonSerializable(typeof(LinkTestResponse))]
[JsonSerializable(typeof(VpnTemplateRequest))]
[JsonSerializable(typeof(EnginePinRequest))]
[JsonSerializable(typeof(VpnTemplateResponse))]
[JsonSerializable(typeof(VpnTemplateUpdateResponse))]
[JsonSerializable(typeof(VpnConfigResponse))]
[JsonSerializable(typeof(InboundsResponse))]
[JsonSerializable(typeof(VpnStatusResponse))]
[JsonSerializable(typeof(VpnServiceResponse))]
[JsonSerializable(typeof(VpnRolloutResponse))]
[JsonSerializable(typeof(EngineResponse))]
[JsonSerializable(typeof(EngineFileRequest))]
[JsonSerializable(typeof(EngineReleaseRequest))]
internal sealed partial class VpnJson : JsonSerializerContext;
