using NexaLoak.Orchestrator.Providers.Certificates.Acme;

namespace NexaLoak.Orchestrator.Providers.Certificates;

/// <summary>The authorities that the fleet can get certificates from.</summary>
internal static class CertificateServices
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Registers them.</summary>
    public static IServiceCollection AddCertificateAuthorities(this IServiceCollection services) => services.AddSingleton<ICertificateAuthority>(all =>
    {
        var http = new HttpClient(new SocketsHttpHandler { ConnectCallback = OutgoingSocket.OpenAsync }) { Timeout = Patience };
        http.DefaultRequestHeaders.UserAgent.ParseAdd("nexaloak");
        return new AcmeClient(http, all.GetRequiredService<TimeProvider>());
    });
}
