using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>Gives the site the current <see cref="AdminSiteSettings"/>. Exit nodes have none. Thread-safe.</summary>
internal sealed class AdminSite(SiteSettings site)
{
    private volatile Loaded? _loaded;

    /// <summary>The certificate of the admin name; <c>null</c> until a visitor has asked for it.</summary>
    public X509Certificate2? Certificate => _loaded?.Tls.TargetCertificate;

    /// <summary>The settings, if a TLS server name or a host is the admin name; otherwise <c>null</c>.</summary>
    public Loaded? Find(string? serverName)
    {
        string? directory = site.RuntimeDirectory ?? Path.GetDirectoryName(site.Certificate);
        if (string.IsNullOrEmpty(serverName) || serverName == site.Domain || directory is null)
        {
            return null;
        }

        var file = new FileInfo(AdminSiteSettings.FileIn(directory));
        if (!file.Exists)
        {
            return _loaded = null;
        }

        if (_loaded is not { } loaded || loaded.Written != file.LastWriteTimeUtc)
        {
            var settings = AdminSiteSettings.Parse(File.ReadAllText(file.FullName));
            _loaded = loaded = new Loaded(settings, SiteServer.ContextOf(settings.Pem), file.LastWriteTimeUtc);
        }

        return serverName.Equals(loaded.Settings.Name, StringComparison.OrdinalIgnoreCase) ? loaded : null;
    }

    /// <summary>One version of the file.</summary>
    internal sealed record Loaded(AdminSiteSettings Settings, SslStreamCertificateContext Tls, DateTime Written);
}
