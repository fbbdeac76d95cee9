using System.Diagnostics.Metrics;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Fleet.Traffic;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Monitoring.Metrics;

/// <summary>The fleet in figures, as this node knows it. What is replicated is the same whoever is asked.</summary>
internal sealed class FleetMetrics : IDisposable
{
    /// <summary>Name of the meter.</summary>
    public const string MeterName = "NexaLoak";

    private const double Whole = 1_000;
    private const double BytesPerKilobit = 125;

    private readonly Meter _meter = new(MeterName);
    private readonly StatusReader _reader;
    private readonly FleetState _state;
    private readonly IRaft _raft;
    private readonly IDomainCertificate _certificate;
    private readonly TimeProvider _time;

    public FleetMetrics(
        StatusReader reader, FleetState state, IRaft raft, IDomainCertificate certificate, DataDisk disk, ControllerRegistry controllers,
        TimeProvider time)
    {
        (_reader, _state, _raft, _certificate, _time) = (reader, state, raft, certificate, time);
        Gauge(
            "nexaloak_verdict",
            "1 for the fleet's current health, by level: well, handled (the fleet is recovering) or needs-you (an operator must act).",
            Verdicts
        );
        Gauge("nexaloak_findings", "Number of findings, by code. Those that are only effects of another have absorbed=true.", () =>
            from finding in _reader.Summarize().Problems
            let problem = finding.Problem.Code == "overdue" ? finding.Problem.Args!["problem"] : finding.Problem
            group finding by (Code: problem.Code ?? "other", Absorbed: finding.Cause is null ? "false" : "true") into same
            select new Measurement<double>(same.Count(), Label("code", same.Key.Code), Label("absorbed", same.Key.Absorbed))
        );
        Gauge("nexaloak_leader_known", "1 while this node knows a leader and its state is current.", () =>
            [new(_raft.Status.IsReady ? 1 : 0)]
        );
        Gauge("nexaloak_servers", "Number of servers, by state.", () =>
            Enum.GetValues<ServerState>()
                .Select(state => new Measurement<double>(
                    Servers.Count(server => server.State == state),
                    Label("state", ServerReview.Word(state))
                ))
        );
        Gauge("nexaloak_server_serves", "1 if the server is healthy.", () =>
            PerServer(server => server.State == ServerState.Healthy ? 1 : 0)
        );
        Gauge("nexaloak_server_failing", "1 if the server is down, silent, crashed or banned.", () =>
            PerServer(server => server.State is ServerState.Down or ServerState.Silent or ServerState.Crashed or ServerState.Banned ? 1 : 0)
        );
        Gauge("nexaloak_server_in_domain", "1 if the server's address is published in DNS.", () =>
            PerServer(server => server.IsPublished || server.IsByHand ? 1 : 0)
        );
        Gauge("nexaloak_server_response_seconds", "Time that other servers take to connect to the server's VPN port.", () =>
            Current(server => server.ResponseMs / Whole)
        );
        Gauge("nexaloak_server_processor_ratio", "CPU usage of the server, 0 to 1.", () =>
            Current(server => server.Vitals?.Processor / Whole)
        );
        Gauge("nexaloak_server_memory_ratio", "Memory usage of the server, 0 to 1.", () =>
            Current(server => server.Vitals?.Memory / Whole)
        );
        Gauge("nexaloak_server_users", "Number of users connected to the server.", () => Current(server => server.Users));
        Gauge(
            "nexaloak_server_throughput_bytes_per_second",
            "Throughput of the server's network interfaces, in the busier direction.",
            () => Current(server => server.Load?.KilobitsPerSecond * BytesPerKilobit)
        );
        Gauge("nexaloak_server_relays", "Number of open relays to a server that is blocked or behind NAT.", () =>
            Fleet
                .Nodes.Values.Where(node => EntryChoice.IsNeededFor(Fleet, node))
                .Select(node => Of(node.Name, Fleet.Relays.OpenTo(node).Count()))
        );
        Gauge("nexaloak_users", "Number of VPN users.", () => [new(Fleet.Users.Users.Count)]);
        Gauge("nexaloak_users_online", "Number of connected users.", () => [new(Figures.Of(Fleet.Traffic, Now).Online)]);
        Gauge("nexaloak_traffic_bytes", "Traffic of all servers in both directions, by window: the last day, week or month.", Traffic);
        Gauge("nexaloak_crashes", "Number of server crashes in the last 30 days.", () => [new(Figures.Count(Fleet.Traffic.Crashes, Now))]);
        Gauge("nexaloak_bans", "Number of server bans in the last 30 days.", () => [new(Figures.Count(Fleet.Traffic.Bans, Now))]);
        Gauge("nexaloak_domain_frozen", "1 while DNS updates are suspended.", () => [new(Fleet.Domain.Frozen.Length > 0 ? 1 : 0)]);
        Gauge("nexaloak_domain_failing", "1 while the DNS records cannot be read or changed.", () =>
            [new(Fleet.Domain.Error.Length > 0 ? 1 : 0)]
        );
        Gauge("nexaloak_certificate_expiry_timestamp_seconds", "Earliest expiry of a TLS certificate, in Unix time.", Certificate);
        Gauge("nexaloak_certificate_lifetime_seconds", "Total lifetime of the next certificate to expire.", CertificateLifetime);
        Gauge("nexaloak_disk_free_bytes", "Free space on the disk of this node's data directory.", () => [new(disk.ReadFreeBytes())]);
        Gauge("nexaloak_controller_degraded", "1 while a controller has failed and is being retried, by server and controller.", () =>
            Degraded(controllers)
        );
        _meter.CreateObservableCounter(
            "nexaloak_controller_failures",
            () => controllers.All.Select(one => new Measurement<long>(one.Value.Failures, Label("controller", one.Key))),
            description: "Number of failures on this node since it started, by controller.");
        Gauge("nexaloak_rented_cost", "Monthly cost of servers, addresses and excess traffic; by currency if there are several.", () =>
            MonthlyBudget.Costs(Fleet.Machines, Now) is var costs && costs is [var only]
                ? [new(only.TotalCents / 100d)]
                : costs.Select(cost => new Measurement<double>(cost.TotalCents / 100d, Label("currency", cost.Currency)))
        );
    }

    private FleetData Fleet => _state.View.Fleet;

    private long Now => _time.GetUtcNow().ToUnixTimeMilliseconds();

    private IEnumerable<ServerSummary> Servers => _reader.Summarize().Servers;

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    private static KeyValuePair<string, object?> Label(string name, string value) => KeyValuePair.Create<string, object?>(name, value);

    private static Measurement<double> Of(string server, double value) => new(value, Label("server", server));

    private void Gauge(string name, string description, Func<IEnumerable<Measurement<double>>> read) => _meter.CreateObservableGauge(name, read, description: description);

    private IEnumerable<Measurement<double>> PerServer(Func<ServerSummary, double> read) => Servers.Select(server => Of(server.Name, read(server)));

    private IEnumerable<Measurement<double>> Current(Func<ServerFigures, double?> read) =>
        from server in _reader.FiguresOf(Fleet, _raft.Status)
        let value = read(server.Value)
        where value is not null
        select Of(server.Key, value.Value);

    private IEnumerable<Measurement<double>> Verdicts()
    {
        string level = StatusReader.Verdict(_reader.Summarize().Verdict).Level;
        return ((string[])["well", "handled", "needs-you"]).Select(one => new Measurement<double>(one == level ? 1 : 0, Label("level", one)));
    }

    // Other servers report only their degraded controllers; this node's healthy ones are listed with 0.
    private IEnumerable<Measurement<double>> Degraded(ControllerRegistry controllers)
    {
        NodeView view = _reader.Look(_raft.Status);
        return ControllerFindings.Degraded(Fleet, view).Select(one => Sample(one.Server, one.Controller, 1))
            .Concat(controllers.All.Keys.Except(view.Degraded.Keys).Select(controller => Sample(view.Name, controller, 0)));

        static Measurement<double> Sample(string server, string controller, double value) =>
            new(value, Label("server", server), Label("controller", controller));
    }

    private IEnumerable<Measurement<double>> Traffic()
    {
        var figures = Figures.Of(Fleet.Traffic, Now);
        return [new(figures.Day, Label("window", "day")), new(figures.Week, Label("window", "week")), new(figures.Month, Label("window", "month"))];
    }

    private IEnumerable<Measurement<double>> Certificate() => _certificate.EndsUnixMs() is > 0 and var ends ? [new(ends / Whole)] : [];

    private IEnumerable<Measurement<double>> CertificateLifetime() => _certificate.LifetimeMs() is > 0 and var ms ? [new(ms / Whole)] : [];
}
