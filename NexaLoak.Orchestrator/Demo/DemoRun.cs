using System.Net.Http.Headers;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Observation;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Demo.Reporting;
using NexaLoak.Orchestrator.Demo.Scenarios;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

namespace NexaLoak.Orchestrator.Demo;

/// <summary>One run of the demo, from an empty folder to nothing left behind.</summary>
internal sealed class DemoRun(DemoOptions options, TextWriter output)
{
    private const string Zone = "example.com";
    private const string Domain = $"vpn.{Zone}";

    // The detector gives nodes twice this time after a change of leader, and all of that has to fit into the 15 s that a dead leader has.
    private static readonly TimeSpan ContactTimeout = TimeSpan.FromSeconds(3);
    // Ten minutes would be long to watch. It leaves a node the time to start again.
    private static readonly TimeSpan ReplaceAfter = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan ReadyPatience = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan ScenarioPatience = TimeSpan.FromMinutes(5);

    private readonly DemoFleet _fleet = new(new FleetBoard());

    /// <summary>Runs until the scenarios are over, or until told to stop.</summary>
    /// <returns>True when everything happened that had to.</returns>
    public async Task<bool> RunAsync()
    {
        using var stop = new StopSignal();
        using var failed = new FailedChildren();
        await using IDemoReporter reporter = CreateReporter();
        _fleet.Happened += reporter.Report;
        string? error = null;
        try
        {
            error = await RunFleetAsync(reporter, stop.Token);
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            // Without scenarios to finish, being told to stop is how a demo ends.
            error = options.Once ? "The demo was stopped before the scenarios were finished." : null;
        }
        catch (Exception failure)
        {
            error = failure.Message;
            throw;
        }
        finally
        {
            if (error is not null)
            {
                await Console.Error.WriteAsync(failed.Text);
            }

            reporter.Report(new ResultEvent(error is null, _fleet.UnassignMs, error, _fleet.Seen));
        }

        return error is null;
    }

    private IDemoReporter CreateReporter()
        => options.Json ? new JsonReporter(output)
            : Console.IsOutputRedirected ? new LineReporter(output)
            : new TableReporter(_fleet);

    /// <returns>What went wrong in a scenario, or <c>null</c>.</returns>
    private async Task<string?> RunFleetAsync(IDemoReporter reporter, CancellationToken stop)
    {
        await using var scratch = new ScratchFolder();
        using var launcher = new ChildLauncher();
        await using CloudflareEmulator emulator = await CloudflareEmulator.StartAsync(
            new CloudflareEmulatorOptions { ZoneName = Zone }, stop);
        FleetPlan plan = LoopbackPlan.Create("demo", options.Nodes, Domain, emulator) with
        {
            ContactTimeout = ContactTimeout,
            ReplaceAfter = options.From is null ? ReplaceAfter : null,
        };
        string folder = Path.Combine(scratch.Path, "fleet");
        FleetFolder.Write(folder, plan);
        DemoVpn? vpn = options.From is not null
            ? null
            : await DemoVpn.FindAsync(launcher, options.Restarts, new Uri(emulator.ControlBaseAddress, "journal?writes=true"), stop);
        IReadOnlyList<string> program = options.From is { } build ? OwnProgram.In(build) : OwnProgram.Command;
        _fleet.Servers = [.. plan.Nodes.Select(node => new DemoServer(launcher, folder, node, plan, vpn) { Died = _fleet.OnDied, Program = program })];
        await using FleetGateway gateway = await FleetGateway.StartAsync(_fleet, stop);
        await using var watcher = new FleetWatcher(_fleet.Board, emulator.DnsEndPoint)
        {
            DnsChanged = _fleet.OnDns,
            LeaderChanged = _fleet.OnLeader,
            ServiceSeen = _fleet.OnService,
        };
        try
        {
            await AddRecordsAsync(emulator, plan, stop);
            foreach (DemoServer server in _fleet.Servers)
            {
                vpn?.LetNodeServe(server.Configuration);
                if (options.From is not null)
                {
                    ReleasedConfiguration.TakeBack(server);
                }

                await server.StartAsync();
            }

            watcher.Start(Domain);
            foreach (DemoServer server in _fleet.Servers)
            {
                watcher.Watch(server.Name, server.Api, server.VpnEndPoint);
            }

            ExampleUser? user = vpn is null ? null : await SetDocumentAsync(vpn, stop);

            var newcomers = new Newcomers(launcher, folder, plan, vpn, _fleet, watcher);
            await LetJoinAsync(newcomers, stop);
            _fleet.Begin(await BecomeReadyAsync(emulator, gateway, folder, stop));
            string? error = await RunScenariosAsync(reporter, emulator, newcomers, stop);
            if (!options.Once)
            {
                await (user?.BrowseAsync(stop) ?? Task.Delay(Timeout.Infinite, stop));
            }

            return error;
        }
        finally
        {
            _fleet.Stop();
            await Task.WhenAll(_fleet.Servers.Select(server => server.DisposeAsync().AsTask()));
        }
    }

    private async Task AddRecordsAsync(CloudflareEmulator emulator, FleetPlan plan, CancellationToken stop)
    {
        using var http = new HttpClient { BaseAddress = emulator.ApiBaseAddress };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", emulator.Token);
        foreach (NewDnsRecord record in options.Scenarios.SelectMany(scenario => scenario.RecordsBefore(plan)))
        {
            using HttpContent body = JsonBody.Of(record, CloudflareJsonContext.Default.NewDnsRecord);
            using HttpResponseMessage answer = await http.PostAsync(new Uri($"zones/{emulator.ZoneId}/dns_records", UriKind.Relative), body, stop);
            answer.EnsureSuccessStatusCode();
        }
    }

    // The founders vote. Beyond a few that would be too many, and the others join as an operator's servers do.
    private async Task LetJoinAsync(Newcomers newcomers, CancellationToken stop)
    {
        int founders = _fleet.Servers.Count;
        if (founders < options.Nodes)
        {
            await _fleet.Board.WaitAsync(() => _fleet.Leader is not null, ReadyPatience, stop);
        }

        for (int joined = founders; joined < options.Nodes; joined++)
        {
            await newcomers.JoinAsync(_fleet.Leader ?? _fleet.Servers[0], stop);
        }
    }

    // Only a fleet whose nodes all run takes a document. Without them the demo does not become ready, and says why.
    private async Task<ExampleUser?> SetDocumentAsync(DemoVpn vpn, CancellationToken stop)
    {
        FleetBoard board = _fleet.Board;
        await board.WaitAsync(
            () => _fleet.Alive.Count < _fleet.Servers.Count || (_fleet.Leader is not null && board.Nodes.Count == _fleet.Servers.Count), ReadyPatience, stop);
        if (_fleet.Leader is not { } leader)
        {
            return null;
        }

        // A service that is started by hand has no users: only its node can let them in.
        bool hasUser = options is { Once: false, Scenarios.Count: 0, Restarts: true };
        await vpn.SetDocumentAsync(leader, hasUser, stop);
        return hasUser ? await ExampleUser.AddAsync(_fleet, leader, stop) : null;
    }

    // DNS then answers with Cloudflare's own address.
    private static bool IsProxied(CloudflareEmulator emulator, DemoServer server) =>
        emulator.Records.Any(record => record.Proxied && record.Content == server.Address);

    private async Task<ReadyEvent> BecomeReadyAsync(CloudflareEmulator emulator, FleetGateway gateway, string folder, CancellationToken stop)
    {
        FleetBoard board = _fleet.Board;
        bool ready = await board.WaitAsync(
            () => _fleet.Alive.Count < options.Nodes
                || (board.Leader is not null && _fleet.Servers.All(
                    server => server.Outage.IsOver && (board.Dns.Contains(server.Address) || IsProxied(emulator, server)))),
            ReadyPatience,
            stop);
        if (_fleet.Servers.FirstOrDefault(server => !server.IsAlive) is { } dead)
        {
            throw new DemoException(
                $"{dead.Name} ended with {ExitStatus.Describe(dead.ExitCode)} before the fleet was ready; "
                + $"its last output: {(dead.LastLines is [.., var last] ? last : "none")}");
        }

        if (!ready || board.Leader is not { } leader)
        {
            throw new DemoException(
                $"The fleet was not ready after {ReadyPatience.TotalSeconds:0} s: DNS answers {board.Dns.Count} of {options.Nodes} "
                    + $"addresses, {board.Nodes.Count} nodes and {_fleet.Servers.Count(server => server.Outage.IsOver)} VPN services "
                    + $"answer, {(board.Leader is { } known ? known.Node : "no node")} leads.");
        }

        return new ReadyEvent(
            emulator.DnsEndPoint.ToString(),
            Domain,
            Origin(gateway.Address),
            gateway.Address.ToString(),
            emulator.ApiBaseAddress.ToString(),
            new Uri(emulator.ControlBaseAddress, "journal").ToString(),
            leader.Node,
            folder,
            [
                .. from server in _fleet.Servers
                   select new ReadyNode(
                       server.Name, server.Pid, server.Address, Origin(server.Api), server.VpnKind, server.Vpn.Pid, server.Vpn.CommandLine),
            ])
        {
            LogIn = options.From is null ? $"{gateway.Address}#log-in/{await InviteAsync(leader.Node, stop)}" : null,
        };

        static string Origin(Uri address) => address.GetLeftPart(UriPartial.Authority);
    }

    private async Task<string> InviteAsync(string leader, CancellationToken stop)
    {
        using var node = new OperatorClient(_fleet.Servers.First(server => server.Name == leader).DataDirectory);
        return await node.PostAsync("log-in-links", "", stop);
    }

    private async Task<string?> RunScenariosAsync(IDemoReporter reporter, CloudflareEmulator emulator, Newcomers newcomers, CancellationToken stop)
    {
        var context = new ScenarioContext(_fleet, address => CountDeletions(emulator, address)) { Cloud = emulator, Newcomers = newcomers, From = options.From };
        foreach (IScenario scenario in options.Scenarios)
        {
            string? error = null;
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
            patience.CancelAfter(ScenarioPatience);
            _fleet.Scenario = scenario.Name;
            try
            {
                await scenario.RunAsync(context, patience.Token);
            }
            catch (DemoException failure)
            {
                error = failure.Message;
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                error = $"The scenario did not finish within {ScenarioPatience.TotalMinutes:0} minutes.";
            }

            _fleet.Scenario = null;

            reporter.Report(new ScenarioEvent(scenario.Name, error is null, error));
            if (error is not null)
            {
                await WriteLastWordsAsync();
                return $"{scenario.Name}: {error}";
            }
        }

        return null;
    }

    // The nodes' logs go with the demo's folder; after a failure their ends are what explains it.
    private async Task WriteLastWordsAsync()
    {
        foreach (DemoServer server in _fleet.Servers)
        {
            foreach (string line in server.LastLines)
            {
                await Console.Error.WriteLineAsync($"{server.Name}: {line}");
            }
        }
    }

    private static int CountDeletions(CloudflareEmulator emulator, string address)
        => emulator.Journal.Entries
            .SelectMany(entry => entry.Changes)
            .Count(change => change.Action == "delete" && change.Record.Content == address);
}
