using System.Net;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>One run of a program in the <see cref="DataPlaneServer"/>, with what a later node needs to know about it.</summary>
internal sealed class DataPlaneProgram : IAsyncDisposable
{
    private readonly ChildProcess _process;
    private readonly EngineLog _log;
    private readonly ChildConnections _connections;
    private readonly string _label;

    public DataPlaneProgram(ChildProcess process, string label, EngineLog log, ListenerPorts ports, TimeProvider time)
    {
        (_process, _label, _log) = (process, label, log);
        _connections = new ChildConnections(process, ports, time);
        process.Said += log.Write;
    }

    /// <summary>Completes when it has exited.</summary>
    public Task Exited => _process.Exited;

    /// <summary>What the node has stored with it.</summary>
    public ByteString Note { get; set; } = ByteString.Empty;

    /// <summary>Its state.</summary>
    public async Task<DataPlaneReply> DescribeAsync(bool countsFiles = false)
    {
        bool isRunning = !Exited.IsCompleted;
        return new DataPlaneReply
        {
            Pid = _process.Pid,
            IsRunning = isRunning,
            ExitCode = isRunning ? 0 : await _process.Exited,
            LastLine = new ProgramOutcome(false, _log.Diagnostics(_process.LastLines)).LastLine,
            Label = _label,
            Note = Note,
            OpenFiles = countsFiles && isRunning ? _connections.CountOpenFiles() : 0,
            SinceRequestMs = (long)(await _connections.SinceLastRequestAsync()).TotalMilliseconds,
        };
    }

    /// <summary>The open connections of the fleet's users.</summary>
    public DataPlaneReply ListConnections()
    {
        var reply = new DataPlaneReply();
        foreach (UserConnection connection in _connections.Find(_ => true))
        {
            (string label, IPEndPoint client) = connection;
            if (reply.Connections.TryAdd(client.ToString(), label))
            {
                reply.Inbounds[client.ToString()] = connection.Inbound;
            }
            else
            {
                reply.FurtherConnections.Add(new DataPlaneConnection { Client = client.ToString(), Label = label });
            }
        }

        return reply;
    }

    /// <summary>The devices of the fleet's users.</summary>
    public DataPlaneReply ListDevices() => new() { Devices = new DeviceList { Devices = { _connections.DevicesOf(_ => true) } } };

    /// <summary>Ends the connections that a request names.</summary>
    public DataPlaneReply EndConnections(DataPlaneRequest request)
    {
        if (request.EndsAll)
        {
            return new DataPlaneReply { EndedConnections = _connections.DisconnectAll() };
        }

        if (request.Sockets.Count > 0)
        {
            return new DataPlaneReply { EndedConnections = EngineSockets.Break(_process.Pid, request.Sockets.ToHashSet()) };
        }

        if (request.Refused is { } refused)
        {
            _connections.Refuse(refused.Devices.Select(one => (one.User, one.Device)).ToHashSet());
            return new DataPlaneReply();
        }

        if (request.DroppedAddresses.Count > 0)
        {
            _connections.DropUdpFrom([.. request.DroppedAddresses.Select(address => IPAddress.Parse(address))]);
            return new DataPlaneReply();
        }

        IPEndPoint[] clients = [.. request.Clients.Select(client => IPEndPoint.Parse(client))];
        (int ended, int shared) = _connections.Disconnect(
            request.ClientLabels.Count == 0
                ? _connections.Find(connection => clients.Contains(connection.Client))
                : [.. request.ClientLabels.Zip(clients, (label, client) => new UserConnection(label, client))]
        );
        return new DataPlaneReply { EndedConnections = ended, SharedConnections = shared };
    }

    /// <summary>Kills it.</summary>
    public ValueTask DisposeAsync() => _process.DisposeAsync();
}
