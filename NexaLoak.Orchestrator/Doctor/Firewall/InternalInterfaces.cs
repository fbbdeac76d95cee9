namespace NexaLoak.Orchestrator.Doctor.Firewall;

/// <summary>The interfaces at which no packet from the Internet arrives: loopback and those of the mesh.</summary>
internal static class InternalInterfaces
{
    /// <summary>Whether a name, or a pattern with a trailing asterisk, means only such interfaces.</summary>
    public static bool Contains(string name) =>
        name == "lo" || name.StartsWith("nexalink", StringComparison.Ordinal) || name.StartsWith("nexamesh", StringComparison.Ordinal);
}
