using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Names the unit that has the engine's port. Only root sees a socket's process, but anyone sees its control group.</summary>
internal static partial class PortOwner
{
    /// <summary>The reason for an engine's exit, with the owner of its port if that is taken and the owner is known.</summary>
    public static async Task<string> ExplainAsync(string reason, IProgramRunner? runner, CancellationToken cancellationToken)
    {
        if (runner is null || BindError().Match(reason) is not { Success: true } error)
        {
            return reason;
        }

        try
        {
            string[] command = ["ss", "-Hln", $"--{error.Groups["protocol"].Value}", "--cgroup", $"sport = :{error.Groups["port"].Value}"];
            ProgramOutcome sockets = await runner.RunAsync(command, cancellationToken);
            return sockets.Lines.Select(line => ForeignUnit().Match(line)).FirstOrDefault(unit => unit.Success) is { } owner
                ? $"{reason.TrimEnd('.')}. It belongs to {owner.Groups[1].Value}."
                : reason;
        }
        catch (OperatorException unknown)
        {
            return $"{reason.TrimEnd('.')}. Its owner is unknown: {unknown.Message}";
        }
    }

    [GeneratedRegex(@"listen (?<protocol>tcp|udp)\d? \S*:(?<port>\d+): bind: address already in use")]
    private static partial Regex BindError();

    [GeneratedRegex(@"cgroup:\S*/system\.slice/(?!nexaloak)([\w@.-]+\.(?:service|socket))\s*$")]
    private static partial Regex ForeignUnit();
}
