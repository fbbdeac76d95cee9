using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Probe;

/// <summary>
/// Tests the fleet's servers from inside a country. It listens nowhere, stores nothing, and looks like a user of the VPN: it gets the list
/// of servers from the servers themselves, and reports to them.
/// </summary>
internal sealed class ProbeAgent(ProbeToken token, TimeSpan every, TextWriter output)
{
    private const int TestsAtOnce = 2;
    private const int ListsAtOnce = 4;

    private readonly ProbeChannel _channel = new([token.Domain, .. token.Names ?? []]);
    private readonly ConcurrentDictionary<string, IPEndPoint> _known = new(StringComparer.Ordinal);

    // The fleet's name in a handshake would reveal these to the censor.
    private readonly ConcurrentDictionary<string, IPEndPoint> _private = new(StringComparer.Ordinal);

    private readonly SpeedCheck _speed = new();
    private readonly NameCheck _names = new(Dns.GetHostAddressesAsync);
    private string _otherName = PageAddress.OtherName;
    private IPEndPoint[]? _lastControls;

    // Older tokens contain the former defaults, which China blocks.
    private IReadOnlyList<string> Controls =>
        token.Controls is null or ["1.1.1.1:443", "9.9.9.9:443"] ? OutsideCheck.DefaultControls : token.Controls;

    private PageAddress Page => new(_channel.Names[0], token.Page, token.IsTls, token.Pin);

    /// <summary>Runs one round, and returns its results and whether a server accepted them.</summary>
    public async Task<(IReadOnlyList<ReachSight> Sights, bool IsReported)> TryAllAsync(CancellationToken cancellationToken)
    {
        using ECDsa key = token.OpenKey();
        string lastName = Page.Name;
        await FindAsync(key, cancellationToken);
        var sights = new ConcurrentBag<ReachSight>();
        var check = new TransferCheck(Page, _otherName);
        var options = new ParallelOptions { MaxDegreeOfParallelism = TestsAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(_known.Concat(_private), options, async (server, cancellation) =>
        {
            (ReachClass reach, string evidence) =
                await check.TryAsync(server.Value, onlyConnects: _private.ContainsKey(server.Key), cancellation);
            sights.Add(new ReachSight { Node = server.Key, Address = server.Value.Address.ToString(), Reach = reach, Evidence = evidence });
        });
        IPEndPoint[] controls = await TryControlsAsync(cancellationToken);

        // A control that has only just come back may have shared the servers' block a moment ago.
        IEnumerable<IPEndPoint> steady = controls.Intersect(_lastControls ?? controls);
        _lastControls = controls;
        var round = new ProbeRound
        {
            Sights = { sights.OrderBy(sight => sight.Node, StringComparer.Ordinal).Select(ComparePort) },
            Control = controls.Length > 0 ? ReachClass.Ok : Controls.Count > 0 ? ReachClass.Dark : ReachClass.Unknown,
            EverySeconds = (uint)every.TotalSeconds,
            Number = (ulong)DateTimeOffset.UtcNow.ToUnixTimeSeconds(),
        };
        foreach (ReachSight sight in round.Sights)
        {
            string evidence = sight.Evidence.Length > 0 ? $": {sight.Evidence}" : "";
            output.WriteLine($"{sight.Node}  {sight.Address}  {Ban.Word(sight.Reach)}{evidence}");
        }

        if (round.Control == ReachClass.Dark)
        {
            output.WriteLine("No control target answers. This network is shut down, or the fleet needs other 'controls'.");
        }

        round.Warnings = await FindWarningsAsync(round.Sights, isNameNew: Page.Name != lastName, cancellationToken);
        return (round.Sights, await ReportAsync(key, round, cancellationToken));

        ReachSight ComparePort(ReachSight sight) =>
            OutsideCheck.ComparePort(sight, (_known.GetValueOrDefault(sight.Node) ?? _private[sight.Node]).Port, steady);
    }

    // One on the servers' port comes first, because it also shows whether that port is blocked everywhere.
    private async Task<IPEndPoint[]> TryControlsAsync(CancellationToken cancellationToken)
    {
        foreach (IPEndPoint control in Controls.Select(IPEndPoint.Parse).OrderBy(control => control.Port != token.Port))
        {
            using Socket? socket = await PageConnection.ConnectAsync(control, cancellationToken);
            if (socket is not null)
            {
                return [control];
            }
        }

        return [];
    }

    private async Task<ProbeWarnings> FindWarningsAsync(IEnumerable<ReachSight> sights, bool isNameNew, CancellationToken cancellationToken)
    {
        var warnings = new ProbeWarnings();
        string[] reached = [.. sights.Where(sight => sight.Reach == ReachClass.Ok).Select(sight => sight.Node).Where(_known.ContainsKey)];
        foreach (string server in reached)
        {
            if (await _speed.IsThrottledAsync(_known[server], Page, cancellationToken))
            {
                warnings.ThrottledServers.Add(server);
                output.WriteLine($"{server} appears throttled: downloads stay below {SpeedCheck.MinKilobytesPerSecond} KiB/s.");
            }
        }

        // A resolver may still remember that a new name did not exist.
        if (reached.Length > 0 && !isNameNew && await _names.IsPoisonedAsync(Page.Name, _known.Values, cancellationToken))
        {
            warnings.PoisonedName = Page.Name;
            output.WriteLine($"{Page.Name} appears poisoned: DNS here gives none of the servers' addresses.");
        }

        return warnings;
    }

    // DNS has some servers, and each of them knows more. Known servers stay, so a banned one is tested again.
    private async Task FindAsync(ECDsa key, CancellationToken cancellationToken)
    {
        var lists = new List<ProbeWork>();
        long now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        IEnumerable<IPEndPoint> named = [.. await ResolveAsync(Page.Name, cancellationToken), .. token.Servers.Select(IPEndPoint.Parse)];
        IEnumerable<IPEndPoint> servers = named.Where(server => server.AddressFamily == AddressFamily.InterNetwork).Concat(_known.Values);
        foreach (IPEndPoint[] some in servers.Distinct().ToArray().Chunk(ListsAtOnce))
        {
            PageAnswer?[] answers = await Task.WhenAll(some.Select(AskAsync));
            foreach ((IPEndPoint server, PageAnswer? answer) in some.Zip(answers))
            {
                if (answer is { Status: 200 } && ProbeList.Read(answer.Body) is { } work)
                {
                    lists.Add(work);
                    Learn(work, server);
                }
            }
        }

        // The main name changes after a block. One compromised server does not outvote the others.
        _channel.Names =
            lists.Where(work => work.Names.Count > 0).GroupBy(work => work.Names[0]).MaxBy(same => same.Count())
                ?.MaxBy(work => work.Names.Count)?.Names
            ?? _channel.Names;
        _otherName =
            lists.Where(work => work.OtherName.Length > 0).GroupBy(work => work.OtherName).MaxBy(same => same.Count())?.Key ?? _otherName;
        _channel.ReservePort = lists.GroupBy(work => (int)work.ReservePort).MaxBy(same => same.Count())?.Key ?? _channel.ReservePort;
        if (lists.Count > 0 && lists.TrueForAll(work => work.IsRestricted))
        {
            output.WriteLine(
                "No server accepted this probe's signature. Check this computer's clock, "
                + $"or create a new token with 'nexaloak bans probes add {token.Name}'.");
        }

        Task<PageAnswer?> AskAsync(IPEndPoint server)
        {
            PageAddress signed = Page with { Authorization = ProbeSignature.Create(token.Name, key, server.Address.ToString(), now) };
            return _channel.AskAsync(server, signed, "GET", ObserversPage.Work, ReadOnlyMemory<byte>.Empty, cancellationToken);
        }
    }

    private void Learn(ProbeWork work, IPEndPoint from)
    {
        foreach (ProbeTarget target in work.Servers.Concat(work.PrivateServers))
        {
            // A compromised server must not lead the agent into the home network where it runs.
            var address = IPAddress.Parse(target.Address);
            if (!HomeNetworks.Contain(address) || HomeNetworks.Contain(from.Address))
            {
                bool isPrivate = work.PrivateServers.Contains(target);
                (isPrivate ? _known : _private).TryRemove(target.Node, out _);
                (isPrivate ? _private : _known)[target.Node] = new IPEndPoint(address, (int)target.Port);
            }
        }
    }

    private async Task<IEnumerable<IPEndPoint>> ResolveAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            IPAddress[] addresses = await Dns.GetHostAddressesAsync(name, cancellationToken);
            return addresses
                .Where(address => name == token.Domain || !HomeNetworks.Contain(address))
                .Select(address => new IPEndPoint(address, token.Port));
        }
        catch (SocketException error)
        {
            output.WriteLine($"Cannot resolve {name}: {error.Message}");
            return [];
        }
    }

    // The tested servers come first. The names may also lead to IPv6 addresses, to a CDN, or to servers that are not known yet.
    private async Task<bool> ReportAsync(ECDsa key, ProbeRound round, CancellationToken cancellationToken)
    {
        ByteString bytes = round.ToByteString();
        ByteString signature = ByteString.CopyFrom(key.SignData(bytes.Span, HashAlgorithmName.SHA256));
        byte[] report = new ReportProbe { Name = token.Name, Round = bytes, Signature = signature }.ToByteArray();
        IEnumerable<IPEndPoint> tested = round.Sights.OrderBy(sight => sight.Reach == ReachClass.Unknown ? ReachClass.Dark : sight.Reach)
            .Select(sight => _known.GetValueOrDefault(sight.Node)).OfType<IPEndPoint>();
        if (await SendAsync(tested, Page))
        {
            return true;
        }

        foreach (string name in _channel.Names)
        {
            if (await SendAsync((await ResolveAsync(name, cancellationToken)).Except(tested), Page with { Name = name }))
            {
                return true;
            }
        }

        return false;

        async Task<bool> SendAsync(IEnumerable<IPEndPoint> servers, PageAddress page)
        {
            foreach (IPEndPoint server in servers)
            {
                if (await _channel.AskAsync(server, page, "POST", ObserversPage.Sights, report, cancellationToken) is { Status: 202 })
                {
                    return true;
                }
            }

            return false;
        }
    }
}
