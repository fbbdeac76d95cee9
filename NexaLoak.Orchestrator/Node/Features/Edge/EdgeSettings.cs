using System.Net;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>Section <c>edge</c> of the configuration: this server is a front door to all others.</summary>
/// <param name="Listen">Where it takes connections in.</param>
/// <param name="Program">HAProxy.</param>
/// <param name="MostPerClient">Connections that one address may open within ten seconds.</param>
internal sealed record EdgeSettings(IPEndPoint Listen, string Program, int MostPerClient)
{
    private const string UsualProgram = "/usr/sbin/haproxy";
    private const int UsualPerClient = 5_000;

    /// <summary>Whether connections over the limit are rejected. By default they are delayed: the address may be a carrier NAT.</summary>
    public bool RejectsExcess { get; init; }

    /// <summary>Reads the section; <c>null</c> for a server that is none.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    public static EdgeSettings? Read(SettingsSection root)
    {
        if (!root.Has("edge"))
        {
            return null;
        }

        SettingsSection section = root.Section("edge");
        string program = section.Text("program", "").Length > 0 ? section.ExistingFile("program") : UsualProgram;
        var settings = new EdgeSettings(section.EndPoint("listen"), program, section.Number("perClient", 1, 1_000_000, UsualPerClient))
        {
            RejectsExcess = section.Has("perClient"),
        };
        section.Close();
        return File.Exists(program)
            ? settings
            : throw root.Error(
                "edge", $"HAProxy was not found at {program}. Install it (apt-get install haproxy), or set edge.program to its path.");
    }
}
