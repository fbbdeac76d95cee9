namespace NexaLoak.Orchestrator.Providers.Certificates;

/// <summary>An authority made no certificate. The message is one line, for an operator.</summary>
internal sealed class CertificateAuthorityException(string message, Exception? innerException = null) : Exception(message, innerException);
