using System.Security.Cryptography;
using System.Text.RegularExpressions;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>A phone's browser.</summary>
internal static partial class Chromium
{
    // A phone needs root, and Chromium has no sandbox for root.
    private const string Command =
        "chromium --headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking --disable-component-update"
        + " --disable-sync --disable-extensions --dump-dom";

    /// <summary>Opens a page in a new browser, and returns its title once it has loaded, or else Chromium's error code.</summary>
    public static async Task<string> OpenInChromiumAsync(this Phone phone, string url)
    {
        string key = Convert.ToBase64String(SHA256.HashData(Certificates.Sites.PublicKey.ExportSubjectPublicKeyInfo()));
        CommandResult page = await phone.Host.RunAsync([
            .. Command.Split(' '),
            $"--user-data-dir=/run/{Guid.NewGuid()}",
            $"--ignore-certificate-errors-spki-list={key}",
            phone.ProxyPort is { } port ? $"--proxy-server=socks5://127.0.0.1:{port}" : "--no-proxy-server",
            url,
        ]);
        Match error = ErrorCode().Match(page.Require() is { Length: > 0 } document ? document : page.Errors);
        return error.Success ? error.Value : Title().Match(page.Output).Value.Trim();
    }

    [GeneratedRegex("ERR_[A-Z_]+")]
    private static partial Regex ErrorCode();

    [GeneratedRegex("(?<=<title>)[^<]*")]
    private static partial Regex Title();
}
