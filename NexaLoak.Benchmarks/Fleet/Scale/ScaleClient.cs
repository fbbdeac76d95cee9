using System.Diagnostics;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api.Operator;

namespace NexaLoak.Benchmarks.Fleet.Scale;

/// <summary>What an operator and a user do with a <see cref="ScaleFleet"/>. Any refused request is an error.</summary>
internal sealed class ScaleClient(ScaleFleet fleet) : IDisposable
{
    private const int Connections = 32;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly HttpClient _api = new(LocalSocket.HandlerFor(OperatorSocket.PathIn(fleet.VoterData)))
    {
        BaseAddress = new Uri("http://operator/api/v2/"),
    };
    private readonly HttpClient _app = new(new SocketsHttpHandler { UseProxy = false, SslOptions = fleet.Tls })
    {
        BaseAddress = new Uri($"https://{fleet.ExitService}/"),
    };

    public static async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        for (long begun = Stopwatch.GetTimestamp(); !await condition(); await Task.Delay(25))
        {
            if (Stopwatch.GetElapsedTime(begun) > Patience)
            {
                throw new TimeoutException($"Timed out waiting until {what}.");
            }
        }
    }

    public async Task<JsonElement> CallAsync(HttpMethod method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Content = body is null ? null : new StringContent(JsonSerializer.Serialize(body), Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await _api.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? JsonElement.Parse(text) : throw new InvalidOperationException($"{method} {path}: {text}");
    }

    /// <summary>Creates a user, and waits until a request of that user has passed through the exit node's engine.</summary>
    public async Task ConnectNewUserAsync()
    {
        JsonElement user = await CallAsync(HttpMethod.Post, "users", new { name = $"new_{Guid.NewGuid():N}" });
        await UntilAsync(() => ConnectsAsync(user.GetProperty("uuid").GetGuid()), "a new user connects");
    }

    /// <summary>Fetches the subscriptions of these users from the exit node.</summary>
    /// <returns>Requests a second.</returns>
    public async Task<double> SubscribeAsync(int[] users)
    {
        long begun = Stopwatch.GetTimestamp();
        await Parallel.ForEachAsync(users, new ParallelOptions { MaxDegreeOfParallelism = Connections }, async (user, end) =>
        {
            if (Convert.FromBase64String(await _app.GetStringAsync(SeededUsers.TokenOf(user), end)).AsSpan().IndexOf("vless://"u8) < 0)
            {
                throw new InvalidOperationException($"The subscription of user {user} has no link.");
            }
        });
        return users.Length / Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _api.Dispose();
        _app.Dispose();
    }

    private async Task<bool> ConnectsAsync(Guid id)
    {
        // A VLESS request for port 80 of a documentation address, which the engine's redirect replaces.
        byte[] request = [0, .. id.ToByteArray(bigEndian: true), 0, 1, 0, 80, 1, 203, 0, 113, 80, .. "GET / HTTP/1.0\r\n\r\n"u8];
        byte[] expected = [0, 0, .. "HTTP/"u8];
        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(500));
        try
        {
            using var socket = new TcpClient { NoDelay = true };
            await socket.ConnectAsync(fleet.ExitService, timeout.Token);
            await using var tls = new SslStream(socket.GetStream());
            await tls.AuthenticateAsClientAsync(fleet.Tls, timeout.Token);
            await tls.WriteAsync(request, timeout.Token);
            byte[] response = new byte[expected.Length];
            await tls.ReadExactlyAsync(response, timeout.Token);
            return response.SequenceEqual(expected);
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
