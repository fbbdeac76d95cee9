using System.Text.Json;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Dashboard;

/// <summary>Sends the fleet's status to one page as server-sent events.</summary>
internal static class DashboardStream
{
    // Some of the status, such as the lack of a leader, changes without a new state.
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxAgeWithoutLeader = TimeSpan.FromSeconds(10);

    public static readonly ApiOperation<EmptyRequest, IResult> Operation = new(
        new FleetStatusJson(ContractJson.CreateOptions()),
        "streamStatusChanges",
        "GET /status/changes",
        Scopes.Read,
        "Stream the status as patches: [value] replaces a value, and an object holds patches by property or index.",
        IResult (_, _) => new Changes()
    )
    {
        IsOpen = true,
        MediaType = "text/event-stream",
        EventType = ApiJson.Default.LiveStatus,
    };

    /// <summary>Writes until the page disconnects or the node stops.</summary>
    public static Task ServeAsync(HttpContext context) => ServerSentEvents.SendAsync(context, WriteAsync);

    private static async Task WriteAsync(HttpResponse response, CancellationToken end)
    {
        IServiceProvider services = response.HttpContext.RequestServices;
        LiveReader reader = services.GetRequiredService<LiveReader>();
        FleetState state = services.GetRequiredService<FleetState>();
        TimeProvider time = services.GetRequiredService<TimeProvider>();
        var patches = new StatusPatches(time);
        IRaft raft = services.GetRequiredService<IRaft>();
        long started = time.GetTimestamp();

        // At the admin URL, the page's next request may reach a voter that has a leader.
        while (!AdminSocket.HasCarried(response.HttpContext) || raft.Status.IsReady || time.GetElapsedTime(started) < MaxAgeWithoutLeader)
        {
            FleetData known = state.View.Fleet;
            if (patches.Next(JsonSerializer.SerializeToNode(reader.Read(), ApiJson.Default.LiveStatus)!) is { } patch)
            {
                await response.WriteAsync($"data: {patch}\n\n", end);
                await response.Body.FlushAsync(end);
            }

            await Task.Delay(MinInterval, time, end);
            await state.WaitAsync(fleet => !ReferenceEquals(fleet, known), MaxInterval, end);
        }
    }

    private sealed class Changes : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext) => ServeAsync(httpContext);
    }
}
