using NexaLoak.Orchestrator.Providers.Shell;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>A new server was reached, and a command on it failed. It would hardly do better the next time.</summary>
internal sealed class ScriptException(string message) : ShellException(message);
