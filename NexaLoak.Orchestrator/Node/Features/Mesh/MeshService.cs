using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Changes the mesh's settings and overrides.</summary>
internal sealed class MeshService(FleetRequests requests)
{
    /// <summary>Matches every server in a latency override.</summary>
    public const string Any = "any";

    // The leader replies shortly before this server has applied the command.
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Enables or disables the mesh.</summary>
    public async Task<MeshResponse> SwitchAsync(bool isOn, CancellationToken cancellationToken)
    {
        var change = new ChangeMesh { IsOn = isOn, Secret = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(MeshKeys.Bytes)) };
        await requests.SendAsync(new Command { ChangeMesh = change }, cancellationToken);
        await requests.WaitAsync(fleet => fleet.Mesh.IsOn == isOn, ApplyTimeout, cancellationToken);
        return MeshMapping.ToResponse(requests.Fleet);
    }

    /// <summary>Changes the given settings.</summary>
    public async Task<MeshSettingsResponse> UpdateSettingsAsync(MeshSettingsRequest request, CancellationToken cancellationToken)
    {
        var change = new ChangeMesh { Settings = { SettingsChange.Of(settings => MeshMapping.Apply(request, settings)) } };
        await requests.SendAsync(new Command { ChangeMesh = change }, cancellationToken);
        await requests.WaitAsync(
            fleet => SettingsChange.Apply(change.Settings, fleet.Mesh.Settings) == fleet.Mesh.Settings,
            ApplyTimeout,
            cancellationToken
        );
        return MeshMapping.ToResponse(requests.Fleet.Mesh.Settings);
    }

    /// <summary>Sets or removes the cost of routing through a server.</summary>
    public async Task<MeshCostResponse> SetCostAsync(MeshCostRequest request, CancellationToken cancellationToken)
    {
        var cost = new SetMeshCost { Node = request.Name };
        uint? microseconds = MeshMapping.ToThousandths(request.CostMs);
        if (microseconds is { } value)
        {
            cost.CostUs = value;
        }

        await requests.SendAsync(new Command { SetMeshCost = cost }, cancellationToken);
        return new MeshCostResponse(request.Name, MeshMapping.FromThousandths(microseconds));
    }

    /// <summary>Sets or removes the latency override of a link.</summary>
    public async Task<MeshLatencyResponse> SetLatencyAsync(MeshLatencyRequest request, CancellationToken cancellationToken)
    {
        (string from, string to, uint? latency) = (request.From, request.To, MeshMapping.ToThousandths(request.LatencyMs));

        // Links are symmetric, so they are stored in one direction only.
        (string one, string other) = from == Any || (to != Any && string.CompareOrdinal(from, to) > 0) ? (to, from) : (from, to);
        await SendAsync(one, other, latency);
        if (one != other && Find(requests.Fleet, other, one) is not null)
        {
            // An earlier version stored the other direction.
            await SendAsync(other, one, null);
        }

        await requests.WaitAsync(
            fleet => Find(fleet, one, other) == latency && (one == other || Find(fleet, other, one) is null),
            ApplyTimeout,
            cancellationToken
        );
        return new MeshLatencyResponse(from, to, MeshMapping.FromThousandths(latency), MeshMapping.OverridesOf(requests.Fleet));

        Task SendAsync(string first, string second, uint? microseconds)
        {
            var set = new SetMeshLatency { From = first == Any ? "" : first, To = second == Any ? "" : second };
            if (microseconds is { } value)
            {
                set.LatencyUs = value;
            }

            return requests.SendAsync(new Command { SetMeshLatency = set }, cancellationToken);
        }
    }

    private static uint? Find(FleetData fleet, string from, string to) =>
        fleet.Mesh.Latencies.TryGetValue((IdOf(fleet, from), IdOf(fleet, to)), out uint latency) ? latency : null;

    private static ulong IdOf(FleetData fleet, string name) => fleet.Nodes.GetValueOrDefault(name)?.RaftId ?? 0;
}
