using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Providers.Reach.Url;

/// <summary>A URL that tries an address from where it runs, and answers 1 when that is reached and 0 when it is not.</summary>
/// <param name="name">The operator's name for it.</param>
/// <param name="template">The URL, with <c>{address}</c> and <c>{port}</c> where they belong.</param>
/// <param name="network">The network that it looks from.</param>
/// <param name="country">The network's country; empty when that is not known.</param>
/// <param name="http">Sends the requests.</param>
/// <param name="time">The clock; the system's by default.</param>
internal sealed class UrlSource(string name, string template, string network, string country, HttpClient http, TimeProvider? time = null)
    : IReachSource
{
    /// <summary>What stands for the address in the URL.</summary>
    public const string Address = "{address}";

    /// <summary>What stands for the port in the URL.</summary>
    public const string Port = "{port}";

    private const int AtOnce = 4;
    private const int LongestAnswer = 16;

    // Such a service may wait for a connection that never comes.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly SourcePace _pace = new(time ?? TimeProvider.System);
    private readonly Lock _paceLock = new();

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public string Kind { get; init; } = "url";

    /// <inheritdoc/>
    public async Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken)
    {
        if (_pace.IsResting)
        {
            return null;
        }

        var sights = new ReachSight[servers.Count];
        bool isUnreachable = true;
        await Parallel.ForAsync(0, servers.Count, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken }, async (i, cancellation) =>
        {
            (ReachClass reach, string evidence) = await AskAsync(servers[i], () => isUnreachable = false, cancellation)
                .ConfigureAwait(false);
            sights[i] = new ReachSight { Node = servers[i].Node, Address = servers[i].Address, Reach = reach, Evidence = evidence };
        }).ConfigureAwait(false);
        return ReachResult.Of([new ReachRound(name, network, country, sights)], error: "") with { IsUnreachable = isUnreachable };
    }

    private async Task<(ReachClass Reach, string Evidence)> AskAsync(
        ReachTarget server, Action onResponse, CancellationToken cancellationToken)
    {
        string url = template.Replace(Address, server.Address, StringComparison.Ordinal)
            .Replace(Port, server.Port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            using HttpResponseMessage answer = await http.GetAsync(new Uri(url), HttpCompletionOption.ResponseHeadersRead, patience.Token).ConfigureAwait(false);
            onResponse();
            if (!answer.IsSuccessStatusCode)
            {
                lock (_paceLock)
                {
                    _pace.Rest(answer.Headers.RetryAfter?.Delta ?? TimeSpan.Zero);
                }

                return (ReachClass.Unknown, string.Create(
                    CultureInfo.InvariantCulture, $"{name} returned status {(int)answer.StatusCode}"));
            }

            return await ReadAsync(answer, patience.Token).ConfigureAwait(false) switch
            {
                "1" => (ReachClass.Ok, ""),
                "0" => (ReachClass.Dark, $"{name} returned 0"),
                _ => (ReachClass.Unknown, $"{name} returned neither 1 nor 0"),
            };
        }
        catch (Exception error) when (error is HttpRequestException or IOException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return (ReachClass.Unknown, $"{name} does not answer: {OutgoingHttp.Describe(error)}");
        }
    }

    // One byte more than is needed tells a longer answer, of which nothing else is read.
    private static async Task<string> ReadAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        await using Stream body = await answer.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        byte[] buffer = new byte[LongestAnswer + 1];
        int length = await body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false);
        return length > LongestAnswer ? "" : Encoding.UTF8.GetString(buffer, 0, length).Trim().Trim('\uFEFF');
    }
}
