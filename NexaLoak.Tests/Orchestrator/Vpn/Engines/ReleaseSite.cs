using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace NexaLoak.Tests.Orchestrator.Vpn.Engines;

/// <summary>Releases as GitHub serves them: paths are case-sensitive, and assets are behind a signed redirect.</summary>
internal sealed class ReleaseSite : IAsyncDisposable
{
    private const string Root = "/owner/engine/releases";

    private readonly WebApplication _server;
    private readonly string _signature = Guid.NewGuid().ToString("N");
    private string _latest = "";

    private ReleaseSite()
    {
        _server = StubServer.Build();
        _server.Run(AnswerAsync);
    }

    public string Url => _server.Urls.Single() + Root;

    /// <summary>The content of each asset, by "TAG/NAME".</summary>
    public Dictionary<string, byte[]> Assets { get; } = [];

    public static async Task<ReleaseSite> StartAsync()
    {
        var site = new ReleaseSite();
        await site._server.StartAsync();
        return site;
    }

    /// <summary>Publishes an asset with its digests, as the engines' release workflows write them with OpenSSL.</summary>
    public void Publish(string tag, string name, byte[] content, string label = "SHA2-256")
    {
        _latest = tag;
        Assets[$"{tag}/{name}"] = content;
        Assets[$"{tag}/{name}.dgst"] = Encoding.ASCII.GetBytes(
            $"MD5= {new string('0', 32)}\nSHA1= {new string('1', 40)}\n{label}= {Convert.ToHexStringLower(SHA256.HashData(content))}\n"
                + $"SHA2-512= {Convert.ToHexStringLower(SHA512.HashData(content))}\n"
        );
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task AnswerAsync(HttpContext http)
    {
        string path = http.Request.Path.Value!;
        if (path == $"{Root}/latest")
        {
            http.Response.Redirect(_latest.Length > 0 ? $"{Url}/tag/{_latest}" : Url);
        }
        else if (path == Root || path == $"{Root}/tag/{_latest}")
        {
            await http.Response.WriteAsync("<!DOCTYPE html>");
        }
        else if (Assets.Keys.FirstOrDefault(asset => path == $"{Root}/download/{asset}") is { } found)
        {
            http.Response.Redirect($"/assets/{found}?sig={_signature}");
        }
        else if (http.Request.Query["sig"] == _signature && Assets.TryGetValue(path["/assets/".Length..], out byte[]? content))
        {
            (http.Response.ContentType, http.Response.ContentLength) = ("application/octet-stream", content.Length);
            await http.Response.Body.WriteAsync(content);
        }
        else
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            await http.Response.WriteAsync("Not Found");
        }
    }
}
