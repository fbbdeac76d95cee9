using System.Net;
using System.Text;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>A web service that answers as a test wants: it stands for one outside.</summary>
internal sealed class FakeService : IDisposable
{
    private readonly HttpListener _listener = new();

    public FakeService(Func<string, string, (int Status, string Body)> answer)
    {
        Address = new Uri($"http://127.0.0.1:{Alone.FreePort()}/");
        _listener.Prefixes.Add(Address.ToString());
        _listener.Start();
        _ = ServeAsync(answer);
    }

    public Uri Address { get; }

    public void Dispose() => _listener.Close();

    private async Task ServeAsync(Func<string, string, (int Status, string Body)> answer)
    {
        try
        {
            while (true)
            {
                HttpListenerContext context = await _listener.GetContextAsync();
                using var body = new StreamReader(context.Request.InputStream);
                (int status, string text) = answer($"{context.Request.HttpMethod} {context.Request.RawUrl}", await body.ReadToEndAsync());
                context.Response.StatusCode = status;
                context.Response.AddHeader("X-RateLimit-Reset", "3600");
                await context.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(text));
                context.Response.Close();
            }
        }
        catch (Exception error) when (error is HttpListenerException or ObjectDisposedException)
        {
            // The test is over.
        }
    }
}
