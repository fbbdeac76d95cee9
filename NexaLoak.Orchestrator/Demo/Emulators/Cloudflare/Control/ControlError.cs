namespace NexaLoak.Orchestrator.Demo.Emulators.Cloudflare.Control;

/// <summary>Why the emulator does not do what another process asks.</summary>
internal sealed record ControlError(string Error);
