namespace NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;

/// <summary>A further zone of the account.</summary>
/// <param name="Name">Its domain name, in lower case; may be that of another zone.</param>
/// <param name="Status"><c>active</c>, <c>pending</c>, <c>moved</c>, …</param>
internal sealed record AdditionalZone(string Name, string Status);
