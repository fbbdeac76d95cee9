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

    /// <summary>Whether it runs on an entry server, where it stands in for the engine.</summary>
    public bool IsEntry { get; init; }

    /// <summary>A second address to listen on; <c>null</c> for none.</summary>
    public IPEndPoint? AlsoListen { get; init; }

    /// <summary>The settings of an entry server: those of its <c>edge</c> section if it has one, and always the VPN port.</summary>
    public static EdgeSettings ForEntry(EdgeSettings? configured, IPAddress address, int port)
    {
        // The public address may be translated. Only a demo has several servers on one machine.
        var own = new IPEndPoint(IPAddress.IsLoopback(address) ? address : IPAddress.Any, port);
        EdgeSettings settings = configured ?? new EdgeSettings(own, UsualProgram, UsualPerClient);
        return settings with { IsEntry = true, AlsoListen = settings.Listen.Port == port ? null : own };
    }

    /// <summary>Why an exit node does not run the proxy that its configuration asks for.</summary>
    public static string NotOnExit(string server) =>
        $"{server} has 'edge' in its configuration, but an exit node runs the edge proxy only as an entry server. "
        + $"Run 'nexaloak servers entry enable {server}' on a voter, or remove 'edge' and restart the node.";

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
