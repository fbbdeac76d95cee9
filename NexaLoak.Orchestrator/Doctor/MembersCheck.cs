using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Connects once to each port of the fleet's current voters that this server needs.</summary>
internal sealed class MembersCheck : IDoctorCheck
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <inheritdoc/>
    public string Name => "members";

    /// <inheritdoc/>
    public async Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        ServerStatus[]? servers = patient is { Votes: true, Status.Servers: { } all }
            ? [.. all.Where(server => server.Id != patient.Configuration.Self.Name)]
            : null;
        (string Name, IPEndPoint Port)[] ports = [.. servers?.SelectMany(server => PortsOf(server, patient)) ?? Remembered(patient)];
        string?[] obstacles = await Task.WhenAll(ports.Select(other => ObstacleAsync(other.Name, other.Port, cancellationToken)));
        Finding[] problems =
        [
            .. obstacles
                .OfType<string>()
                .Select(obstacle =>
                    Finding.Wrong($"{obstacle}. Start nexaloak there, and open that port in the firewalls of both servers. "
                        + "If it has a new address, run 'nexaloak servers address set NAME=ADDRESS' on a voter.")
                ),
        ];
        string voters = ports.Length == 0
            ? "No other voter is known."
            : $"{string.Join(", ", ports.Select(other => other.Name).Distinct())} can be reached.";
        string remark = patient.Votes && servers is null ? " The node is not running, so only the members in its configuration were tried."
            : "";
        if (patient.Votes && servers is null && problems.Length > 0)
        {
            problems = [.. problems, Finding.Hint($"{remark.Trim()} The fleet may know newer addresses.")];
        }

        return Finding.Combine(problems) ?? Finding.Ok(voters + remark);
    }

    // Voters meet at their Raft ports, and read each other's logs and packages at their fleet ports.
    private static IEnumerable<(string, IPEndPoint)> PortsOf(ServerStatus server, Patient patient)
    {
        string? raft = server.RaftAddress ?? patient.Configuration.Members.FirstOrDefault(member => member.Name == server.Id)?.Raft.ToString();
        foreach (string? address in server.Role == "exit" ? [] : (string?[])[raft, server.FleetAddress])
        {
            if (IPEndPoint.TryParse(address ?? "", out IPEndPoint? port))
            {
                yield return (server.Id, port);
            }
        }
    }

    private static IEnumerable<(string, IPEndPoint)> Remembered(Patient patient)
    {
        NodeConfiguration node = patient.Configuration;
        IEnumerable<MemberConfiguration> others = node.Members.Where(member => member != node.Self);
        return patient.Votes ? others.Select(member => (member.Name, member.Raft))
            : VoterList.ReadSaved(node.DataDirectory) is { Count: > 0 } saved ? saved.Select(voter => (voter.Name, voter.Place))
            : others.Where(member => member.Fleet is not null).Select(member => (member.Name, member.Fleet!));
    }

    private static async Task<string?> ObstacleAsync(string name, IPEndPoint port, CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            using var socket = new Socket(port.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(port, patience.Token);
            return null;
        }
        catch (SocketException error)
        {
            return $"{name} can't be reached at {port} ({error.Message})";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"{name} can't be reached at {port} (no answer within {Patience.TotalSeconds:0} s)";
        }
    }
}
