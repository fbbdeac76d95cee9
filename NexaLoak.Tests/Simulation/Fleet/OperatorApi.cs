using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api.Pipeline;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Calls the production handlers of API operations on the leader, and remembers what they have told the operator.</summary>
internal sealed class OperatorApi(World world)
{
    private int _requests;

    public List<ImpactNotice> Notices { get; } = [];

    /// <summary>When the fleet last accepted a call.</summary>
    public TimeSpan ChangedAt { get; private set; }

    /// <summary>Sends a dry run, and then the change. An operator who insists forces a change that locks out everyone.</summary>
    public void Call(ApiOperation operation, JsonObject fields, bool insists = false, byte[]? upload = null)
    {
        string before = world.Log.State.View.StateHash;
        try
        {
            ImpactNotice? preview = ImpactNotice.In(Send(operation, fields, upload, isDryRun: true));
            if (world.Log.State.View.StateHash != before)
            {
                world.Fail(Invariant.DryRunChangesNothing, $"A dry run of {operation.Id} has changed the state.");
            }

            if (insists && preview is { LocksOutEveryone: true })
            {
                fields["force"] = true;
            }

            if ((Send(operation, fields, upload, isDryRun: false) is { } response ? ImpactNotice.In(response) : preview) is { } notice)
            {
                world.Note($"the operator is told: {notice}");
                Notices.Add(notice);
            }

            ChangedAt = world.Now;
            world.Seen.Add(operation.Id);
        }
        catch (OperatorException refusal)
        {
            world.Note($"{operation.Id} is refused: {refusal.Message}");
        }
    }

    /// <returns>Null if the handler waits for the change to take effect. The operator then hangs up.</returns>
    private JsonNode? Send(ApiOperation operation, JsonObject fields, byte[]? upload, bool isDryRun)
    {
        using var hangUp = new CancellationTokenSource();
        RequestContext context = Internals.Request(world.Log.Leader!.Process!.Services, isDryRun, hangUp.Token);
        context.Http.Request.Body = new MemoryStream(upload ?? []);
        context.CommandIdSeed = BitConverter.GetBytes(++_requests);
        Task<object> call = operation.RunAsync(RequestBinder.Bind(fields, operation.RequestType), context);
        if (!call.IsCompleted)
        {
            world.Thread.Cancel(hangUp, call);
        }

        return call.IsCanceled ? null : JsonSerializer.SerializeToNode(call.GetAwaiter().GetResult(), operation.ResponseType!);
    }
}
