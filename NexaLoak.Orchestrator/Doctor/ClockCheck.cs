using System.Globalization;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Compares this machine's time with that of the DNS provider's API: with a wrong one certificates are refused, and the story of a crash can't be told.</summary>
internal sealed class ClockCheck(TimeProvider time) : IDoctorCheck
{
    // The header counts whole seconds.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public string Name => "clock";

    /// <inheritdoc/>
    public async Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        Uri api = patient.Configuration.Dns.Api;
        if (await AskAsync(api, cancellationToken) is not { } there)
        {
            return Finding.Wrong($"{api.Authority} sent no Date header: check the network and dns.api in {patient.Configuration.File}.");
        }

        TimeSpan ahead = time.GetUtcNow() - there;
        return ahead.Duration() <= Tolerance
            ? Finding.Ok($"In sync with {api.Authority}.")
            : Finding.Wrong(string.Create(
                CultureInfo.InvariantCulture,
                $"This machine's clock is {ahead.Duration().TotalSeconds:0} s {(ahead > TimeSpan.Zero ? "ahead of" : "behind")} {api.Authority}: run 'timedatectl set-ntp true'."));
    }

    // No token goes along, and whatever the answer is, it has a date.
    private static async Task<DateTimeOffset?> AskAsync(Uri api, CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false, UseCookies = false, UseProxy = !api.IsLoopback, ConnectCallback = OutgoingSocket.OpenAsync,
        };
        using var http = new HttpClient(handler) { Timeout = Patience };
        http.DefaultRequestHeaders.UserAgent.ParseAdd(OutgoingHttp.UserAgent);
        try
        {
            using HttpResponseMessage answer = await http.GetAsync(api, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return answer.Headers.Date;
        }
        catch (HttpRequestException error)
        {
            throw new OperatorException(
                $"Cannot get the time from {api.Authority}: {error.Message} Check the network, the clock and dns.api in the config.",
                error
            );
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new OperatorException($"{api.Authority} did not answer within {Patience.TotalSeconds:0} s. Check the network.", error);
        }
    }
}
