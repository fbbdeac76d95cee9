using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Adds the first user, and checks with real requests that each server serves.</summary>
internal sealed class VerifyStage(UpPlan plan, ServerConnection voter, UpProgress progress)
{
    // A new server may first have to download the engine from a voter.
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan SettlingTimeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private string FirewallRemedy => $"Allow TCP ports {string.Join(", ", plan.Servers[0].Ports)} in the provider's firewall.";

    public async Task<(FirstUser? User, NodeStatus Status)> RunAsync(CancellationToken cancellationToken)
    {
        progress.Begin("verify", "waiting for the health checks and DNS, and fetching the subscription");
        FirstUser? user = await FirstUser.EnsureAsync(plan, voter, cancellationToken);

        NodeStatus? status = await WaitAsync(status => status is not null && !Active(status).Any(IsFaulty), HealthTimeout);
        status = RequireServing(status);
        if (plan.AdoptsRecords)
        {
            progress.Detail((await voter.AskAsync(["dns", "adopt"], cancellationToken)).Trim());
        }

        status = RequireServing(await WaitAsync(status => status is not null && Active(status).All(IsSettled), SettlingTimeout));
        if (status.Domain.Addresses.Count == 0 && !status.Servers!.Any(server => server.Published))
        {
            throw new OperatorException(
                $"No server is in DNS: {Sentence(status.Domain.Error ?? status.Domain.Frozen ?? Verdict(status))} See 'nexaloak status'."
            );
        }

        await Task.WhenAll(Named(status).Select(server => ReportAsync(server, user?.Subscription, cancellationToken)));
        return (user, status);

        Task<NodeStatus?> WaitAsync(Predicate<NodeStatus?> isDone, TimeSpan timeout) =>
            Polling.UntilAsync(async () => Current(await voter.StatusAsync(cancellationToken)), isDone, timeout, cancellationToken);
    }

    private static bool IsFaulty(ServerStatus server) => server.State != "healthy" || server.EndToEnd == EndToEndStatus.Failed;

    // A server in reserve never gets a record, and some VPN configs can't be checked. Neither is a fault.
    private static bool IsSettled(ServerStatus server) =>
        !IsFaulty(server) && server.Published && server.EndToEnd != EndToEndStatus.Unchecked;

    // The operator or a censor has taken the others out of service.
    private static bool IsActive(ServerStatus server) => server.State is not ("drained" or "banned");

    private static string Verdict(NodeStatus status) => $"{Sentence(status.Verdict?.Headline ?? "")} {status.Verdict?.You}";

    private static string Sentence(string text) => $"{UpProgress.Printable(text).Trim().TrimEnd('.')}.";

    private IEnumerable<ServerStatus> Named(NodeStatus status) =>
        status.Servers!.Where(server => plan.Servers.Any(planned => planned.Name == server.Id));

    private IEnumerable<ServerStatus> Active(NodeStatus status) => Named(status).Where(IsActive);

    // A follower may not have heard of the last join yet.
    private NodeStatus? Current(NodeStatus? status) =>
        status is { Picture.Fresh: true, Servers: not null } && Named(status).Count() == plan.Servers.Count ? status : null;

    private NodeStatus RequireServing(NodeStatus? status)
    {
        if (status is null)
        {
            throw new OperatorException($"{voter.Host} has no current status of all servers. Run 'nexaloak doctor' there.");
        }

        return Active(status).FirstOrDefault(IsFaulty) switch
        {
            null => status,
            { EndToEnd: EndToEndStatus.Failed } server => throw new OperatorException(
                $"Requests through the VPN on {server.Id} fail: {Sentence(server.Why.Length > 0 ? server.Why : Verdict(status))} "
                    + "Check that the server resolves names and reaches the Internet."
            ),
            var server => throw new OperatorException(
                $"{server.Id} does not serve users: {Sentence(server.Why.Length > 0 ? server.Why : $"its state is {server.State}")} "
                    + $"{FirewallRemedy} 'nexaloak doctor' on the server checks for other causes."
            ),
        };
    }

    private async Task ReportIfClosedAsync(ServerStatus server, int port, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(ConnectTimeout);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Parse(server.Address), port, deadline.Token);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            progress.Detail(
                $"This machine can't reach {server.Id} on TCP port {port}, which users need. Open it in the provider's firewall."
            );
        }
    }

    private async Task ReportAsync(ServerStatus server, Uri? subscription, CancellationToken cancellationToken)
    {
        bool isFetched = subscription is not null && IsActive(server) && server.Through.Count == 0;
        if (isFetched)
        {
            string remedy = $"{FirewallRemedy} Check that this machine's network does not block the server.";
            (string[] links, string? problem) = await Polling.UntilAsync(
                () => SubscriptionCheck.FetchAsync(subscription!, IPAddress.Parse(server.Address), remedy, cancellationToken),
                answer => answer.Problem is null,
                SettlingTimeout,
                cancellationToken
            );
            if (problem is not null)
            {
                throw new OperatorException(
                    $"This machine can't fetch the subscription from {server.Id} at {server.Address}:{subscription!.Port}: {problem}"
                );
            }

            if (await ReserveCheck.ClosedPortsAsync(links, server.Address, plan.Servers[0].VpnPort, cancellationToken) is [_, ..] closed)
            {
                progress.Detail(
                    $"This machine can't reach the reserves of {server.Id} on {string.Join(" and ", closed)}. Users need them during a "
                        + "block. Open them in the provider's firewall, and run this command again to test them."
                );
            }
        }
        else if (IsActive(server) && server.Through.Count == 0)
        {
            IEnumerable<int> ports = plan.ConfigPorts.Where(range => range.Protocol == "tcp").Select(range => range.First);
            await Task.WhenAll(ports.Select(port => ReportIfClosedAsync(server, port, cancellationToken)));
        }

        string?[] results =
        [
            server.State,
            server.Published ? "in DNS" : $"not in DNS ({server.Why})",
            server.EndToEnd == EndToEndStatus.Passed ? "a request through the VPN succeeded" : "no result of a request through the VPN",
            isFetched ? "subscription fetched" : null,
        ];
        progress.Detail($"{server.Id}: {string.Join("; ", results.OfType<string>())}");
    }
}
