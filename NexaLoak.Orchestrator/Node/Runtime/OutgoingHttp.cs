namespace NexaLoak.Orchestrator;

/// <summary>Creates HTTP clients for external services, some of which require a User-Agent.</summary>
internal static class OutgoingHttp
{
    /// <summary>The User-Agent of requests to external services.</summary>
    public const string UserAgent = "nexaloak";

    private const int MaxResponseBytes = 16 << 20;

    /// <summary>A client that sends a User-Agent, and uses neither a proxy nor cookies.</summary>
    public static HttpClient Create(TimeSpan timeout)
    {
        var http = new HttpClient(
            new SocketsHttpHandler
            {
                UseProxy = false,
                UseCookies = false,
                ConnectCallback = OutgoingSocket.OpenAsync,
            }
        )
        {
            Timeout = timeout,
            MaxResponseContentBufferSize = MaxResponseBytes,
        };
        http.DefaultRequestHeaders.UserAgent.ParseAdd(UserAgent);
        return http;
    }

    /// <summary>The exception's message. For a failed TLS handshake, that would only refer to the inner exception.</summary>
    public static string MessageOf(Exception error) =>
        error is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            ? $"The TLS handshake failed: {error.GetBaseException().Message.TrimEnd('.')}."
            : error.Message;

    /// <summary>Why a request got no response. Unlike the exception's message, it omits the URL, which may be secret.</summary>
    public static string Describe(Exception error) =>
        error switch
        {
            OperationCanceledException => "the request timed out",
            HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError } => "the host name does not resolve",
            HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } => "the connection failed",
            HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                $"the TLS handshake failed ({error.GetBaseException().Message.TrimEnd('.')})",
            HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } => "the response is too large",
            _ => "the response is incomplete or not HTTP",
        };
}
