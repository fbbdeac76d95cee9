using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>A hundred messages are announced through one server after the other, and the leader dies in between: three hundred listeners at all servers hear each once, and in order.</summary>
internal sealed class Announce : IScenario
{
    private const int Messages = 100;
    private const int Listeners = 300;
    private const string DataPrefix = "data: ";
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc/>
    public string Name => "announce";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Deadline);
        using var app = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
        Uri[] servers = [.. context.Fleet.Servers.Select(server => new Uri(server.Api, "api/v1/announcements"))];
        int[] heard = new int[Listeners];
        Task[] listening = [.. Enumerable.Range(0, Listeners).Select(listener => ListenAsync(app, servers, listener, heard, patience.Token))];
        try
        {
            DemoServer leader = await context.LeaderAsync(cancellationToken);
            for (int message = 1; message <= Messages; message++)
            {
                if (message == Messages / 2)
                {
                    await context.KillAsync(leader);
                }

                await SendAsync(context, message, patience.Token);

                // The deadline limits a standstill. All messages together may take longer on a busy machine.
                patience.CancelAfter(Deadline);
            }

            long sent = Stopwatch.GetTimestamp();
            await Task.WhenAll(listening);
            context.Fleet.Report(new NoteEvent(string.Create(
                CultureInfo.InvariantCulture,
                $"{Listeners} listeners received messages 1 to {Messages}, each once and in order; "
                    + $"the last of them {Stopwatch.GetElapsedTime(sent).TotalMilliseconds:0} ms after it was sent")));
            await leader.StartAsync();
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DemoException(
                $"After {Deadline.TotalSeconds:0} s {heard.Count(number => number == Messages)} of {Listeners} listeners have received all "
                    + $"messages; one has received {heard.Min()}.");
        }
        finally
        {
            await patience.CancelAsync();
            await Task.WhenAll(listening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await context.HealthyAsync(Deadline, cancellationToken);
    }

    // Under the same key a message is announced once, however often it is sent.
    private static async Task SendAsync(ScenarioContext context, int message, CancellationToken cancellationToken)
    {
        string key = Guid.NewGuid().ToString();
        for (int attempt = 0; ; attempt++)
        {
            IReadOnlyList<DemoServer> alive = context.Fleet.Alive;
            using var node = new OperatorClient(alive[(message + attempt) % alive.Count].DataDirectory) { Key = key };
            try
            {
                await node.PostAsync(string.Create(CultureInfo.InvariantCulture, $"announcements?text=message {message}"), "", cancellationToken);
                return;
            }
            catch (OperatorException)
            {
                // Nobody leads at the moment.
                await Task.Delay(Again, cancellationToken);
            }
        }
    }

    private static async Task ListenAsync(HttpClient app, Uri[] servers, int listener, int[] heard, CancellationToken cancellationToken)
    {
        for (int place = listener; heard[listener] < Messages; place++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, servers[place % servers.Length]);
            request.Headers.Accept.ParseAdd("text/event-stream");
            request.Headers.Add("Last-Event-ID", heard[listener].ToString(CultureInfo.InvariantCulture));
            try
            {
                using HttpResponseMessage answer = await app.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
                using var reader = new StreamReader(await answer.Content.ReadAsStreamAsync(cancellationToken));
                while (heard[listener] < Messages && await reader.ReadLineAsync(cancellationToken) is { } line)
                {
                    if (line.StartsWith(DataPrefix, StringComparison.Ordinal))
                    {
                        heard[listener] = Next(JsonElement.Parse(line[DataPrefix.Length..]), heard[listener]);
                    }
                }
            }
            catch (Exception error) when (error is HttpRequestException or IOException)
            {
                // The server has died. The next one knows where to go on.
                await Task.Delay(Again, cancellationToken);
            }
        }
    }

    private static int Next(JsonElement told, int heard)
    {
        int number = told.GetProperty("number").GetInt32();
        string text = told.GetProperty("text").GetString()!;
        return number == heard + 1 && text == string.Create(CultureInfo.InvariantCulture, $"message {number}") ? number
            : throw new DemoException($"A listener that had received {heard} messages got: {number}, {text}.");
    }
}
