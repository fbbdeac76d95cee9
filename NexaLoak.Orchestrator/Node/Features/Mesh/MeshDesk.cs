using System.Globalization;
using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Changes the mesh when an operator says so.</summary>
internal sealed class MeshDesk(FleetState state, FleetRequests requests)
{
    /// <summary>What stands for all servers.</summary>
    public const string Any = "any";

    private const string Measured = "auto";
    private const string Own = "-1";
    private const decimal Thousandth = MeshSettings.Whole;

    // The leader has the answer a moment before this server has the state.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>Switches it on or off.</summary>
    /// <exception cref="OperatorException">It can't be done.</exception>
    public async Task<string> SwitchAsync(bool isOn, CancellationToken cancellationToken)
    {
        var change = new ChangeMesh { IsOn = isOn, Secret = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(MeshKeys.Bytes)) };
        await requests.SendAsync(new Command { ChangeMesh = change }, cancellationToken).ConfigureAwait(false);
        return isOn
            ? $"The servers connect with each other, by UDP port {MeshAddresses.LinkPort}. 'nexaloak mesh' shows how far they are."
            : "The mesh is off. Each server has its network as before in a moment.";
    }

    /// <summary>Changes some of its settings.</summary>
    /// <exception cref="OperatorException">It can't be done.</exception>
    public async Task<string> ChangeAsync(IEnumerable<string> changes, CancellationToken cancellationToken)
    {
        string[] typed = [.. changes];
        var change = new ChangeMesh { Settings = { SettingsChange.Of(settings => typed.Aggregate(settings, SettingWords.Change)) } };
        await requests.SendAsync(new Command { ChangeMesh = change }, cancellationToken).ConfigureAwait(false);
        await requests.WaitAsync(fleet => SettingsChange.Apply(change.Settings, fleet.Mesh.Settings) == fleet.Mesh.Settings, Patience, cancellationToken).ConfigureAwait(false);
        return string.Join('\n', SettingWords.Of(state.View.Fleet.Mesh.Settings));
    }

    /// <summary>Says what it costs to go through a server.</summary>
    /// <exception cref="OperatorException">It can't be done.</exception>
    public async Task<string> SetCostAsync(string server, string typed, CancellationToken cancellationToken)
    {
        var cost = new SetMeshCost { Node = server };
        if (typed != Own)
        {
            cost.CostUs = Milliseconds(typed, $"{Own} for what the server says itself");
        }

        await requests.SendAsync(new Command { SetMeshCost = cost }, cancellationToken).ConfigureAwait(false);
        return typed == Own ? $"It costs what {server} says itself to go through it, or else what all cost." : $"A way through {server} has to save {typed} ms.";
    }

    /// <summary>Says how long a link takes.</summary>
    /// <exception cref="OperatorException">It can't be done.</exception>
    public async Task<string> SetLatencyAsync(string from, string to, string typed, CancellationToken cancellationToken)
    {
        uint? latency = typed == Measured ? null : Milliseconds(typed, $"'{Measured}' for what is measured");

        // A link is the same from both ends, so only one of them is named first.
        (string one, string other) = from == Any || (to != Any && string.CompareOrdinal(from, to) > 0) ? (to, from) : (from, to);
        await SendAsync(one, other, latency).ConfigureAwait(false);
        if (one != other && Find(state.View.Fleet, other, one) is not null)
        {
            // By an earlier version.
            await SendAsync(other, one, null).ConfigureAwait(false);
        }

        await requests.WaitAsync(fleet => Find(fleet, one, other) == latency && (one == other || Find(fleet, other, one) is null), Patience, cancellationToken).ConfigureAwait(false);
        return $"{(latency is null ? "What is measured counts again." : $"Between {from} and {to} {typed} ms count, as long as there is a link at all.")}{ByHand(state.View.Fleet)}";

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

    private static string ByHand(FleetData fleet)
    {
        string[] links = [.. fleet.Mesh.Latencies.Select(link => string.Create(CultureInfo.InvariantCulture, $"{NameOf(fleet, link.Key.From)} and {NameOf(fleet, link.Key.To)} {link.Value / Thousandth:0.###} ms"))];
        return links.Length == 0 ? "" : $" By hand: {string.Join(", ", links)}.";
    }

    private static uint? Find(FleetData fleet, string from, string to) => fleet.Mesh.Latencies.TryGetValue((IdOf(fleet, from), IdOf(fleet, to)), out uint latency) ? latency : null;

    private static ulong IdOf(FleetData fleet, string name) => fleet.Nodes.GetValueOrDefault(name)?.RaftId ?? 0;

    private static string NameOf(FleetData fleet, ulong raftId) => fleet.NodeByRaftId(raftId)?.Name ?? Any;

    private static uint Milliseconds(string typed, string otherwise) =>
        SettingWords.ReadThousandths(typed) ?? throw new OperatorException($"{FleetRules.ToText(typed)} is no number of milliseconds. Take one such as 10, or {otherwise}.");
}
