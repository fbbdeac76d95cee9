using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Up;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>The script that reads a panel on its server, with stand-ins for the server's programs.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class PanelScriptTests
{
    [TestCase("echo panel", "echo Xray 26.7.28", "panel\nXray 26.7.28", Description = "as the unit's user")]
    [TestCase("echo", "echo Xray 26.7.28", "root\nXray 26.7.28", Description = "a unit without a user runs as root")]
    [TestCase("echo panel", "exit 1", "panel", Description = "Xray fails")]
    [TestCase("exit 1", "echo Xray 26.7.28", "", Description = "the user is unknown, so nothing runs")]
    public async Task The_question_for_the_version_never_stops_a_takeover(string systemctl, string xray, string expected)
    {
        using var temp = new TempDirectory();
        Install("systemctl", systemctl);
        Install("runuser", """echo "$2"; shift 3; exec "$@" """);
        Install("xray-linux-amd64", xray);
        string script = ServerScripts.Panel(["panel", "systemd", "x-ui", "ask_version", Path.Combine(temp.Path, "xray-linux-")]);

        string output = await ProgramRun.CheckAsync("env", $"PATH={temp.Path}:/usr/bin:/bin", "bash", "-c", script);

        Assert.That(output.Trim(), Is.EqualTo(expected));

        void Install(string name, string body)
        {
            string file = Path.Combine(temp.Path, name);
            File.WriteAllText(file, $"#!/bin/sh\n{body}\n");
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }
}
