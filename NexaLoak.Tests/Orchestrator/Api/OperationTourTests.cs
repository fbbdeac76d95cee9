using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Api.Tours;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>
/// Calls every v2 operation on a real node, each write first as a dry run. An operation that no tour calls fails the test.
/// </summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class OperationTourTests
{
    [Test]
    [Long]
    public async Task Every_operation_answers_as_documented_and_no_dry_run_changes_the_state()
    {
        IEnumerable<ITour> tours =
            from type in typeof(ITour).Assembly.GetTypes()
            where type.IsClass && type.IsAssignableTo(typeof(ITour))
            select (ITour)Activator.CreateInstance(type)!;
        List<string> faults = [];
        HashSet<string> declared = [],
            succeeded = [];
        ConcurrentQueue<(bool IsDryRun, string Name)> proposed = [];
        foreach (ITour tour in tours)
        {
            await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(tour.Voters, observe: Observe);
            declared.UnionWith(fleet.Operations.Select(operation => operation.Id));
            JsonNode document = await fleet.DocumentAsync("v2");
            foreach (TourStep step in tour.Steps(fleet))
            {
                faults.AddRange((await RunAsync(fleet, document, step)).Select(fault => $"{step.Operation.Id} {step.Fields}: {fault}"));
                succeeded.UnionWith(step.Error is null ? [step.Operation.Id] : []);
            }
        }

        Assert.That(faults, Is.Empty, string.Join('\n', faults));
        Assert.That(declared.Except(succeeded).Order(), Is.EqualTo(NeedMoreServers), "operations that succeed in no tour");
        Assert.That(proposed.Where(command => command.IsDryRun), Is.Empty, "commands that a dry run proposed");
        Assert.That(proposed, Is.Not.Empty, "the commands of requests are observed");

        // Controllers commit at any time, so a change of the state proves nothing. The proposer's context tells who caused it.
        void Observe(Command command)
        {
            if (RequestContext.Current is { } request)
            {
                proposed.Enqueue((request.IsDryRun, command.KindCase.ToString()));
            }
        }
    }

    // These need WireGuard, HAProxy, an engine, an exit node or a lost voter. Their tours show the refusal.
    private static string[] NeedMoreServers =>
        [
            "enableDashboard",
            "enableEntryServer",
            "forceVpnRollout",
            "getMeshPath",
            "getVpnConfig",
            "listEdgeBackends",
            "requestRelays",
            "sendMeshMessage",
            "setAdminName",
            "setMeshRoutes",
            "setPublicAddress",
            "takeOver",
            "updateSuspect",
        ];

    private static async Task<List<string>> RunAsync(EmbeddedFleet fleet, JsonNode document, TourStep step)
    {
        await Eventually.Holds(step.After ?? (() => true), $"the precondition of {step.Operation.Id}");
        ApiClient client = fleet.Connect();
        List<string> faults = [];
        if (step.Operation.IsWrite)
        {
            ulong audited = fleet.State.Access.Audited;
            step.Reply = await SendAsync(client, step, isDryRun: true);
            if (fleet.State.Access.Audited != audited)
            {
                return ["the dry run changed the state"];
            }

            faults.AddRange(Check(document, step, step.Reply).Select(fault => $"dry run: {fault}"));
        }

        if (!step.IsDryRunOnly)
        {
            ulong audited = fleet.State.Access.Audited;
            step.Reply = await SendAsync(client, step, isDryRun: false);
            faults.AddRange(Check(document, step, step.Reply));
            bool isAudited = step.Error is null && step.Operation is { Scope: not 0 } and ({ IsWrite: true } or { IsSecurityEvent: true });
            faults.AddRange(isAudited && fleet.State.Access.Audited == audited ? ["the call is not in the audit log"] : []);
        }

        faults.AddRange(step.Reply!.Body.Contains(step.Contains, StringComparison.Ordinal) ? [] : [$"{step.Reply} lacks {step.Contains}"]);
        return faults;
    }

    private static IEnumerable<string> Check(JsonNode document, TourStep step, ApiReply reply)
    {
        ApiOperation operation = step.Operation;
        JsonNode responses = document["paths"]![ApiV2.Prefix + operation.Route.Path]![operation.Route.Method.ToLowerInvariant()]![
            "responses"
        ]!;
        JsonNode? schema = responses[$"{reply.Status}"]?["content"]?[reply.MediaType ?? ""]?["schema"];
        return reply.Outcome != (step.Error ?? (operation.Creates ? "201" : "200")) ? [$"unexpected {reply}"]
            : schema is null ? [$"{reply.Status} {reply.MediaType} is not documented"]
            : reply.Status < 400 && operation.MediaType is not null ? []
            : new SchemaCheck(document).Errors(schema, reply.Json);
    }

    private static Task<ApiReply> SendAsync(ApiClient client, TourStep step, bool isDryRun)
    {
        ApiOperation operation = step.Operation;
        JsonObject fields = JsonNode.Parse(step.Fields)!.AsObject();
        string path = ApiV2.Prefix + operation.Route.Path;
        foreach (string name in operation.Route.Parameters)
        {
            path = path.Replace($"{{{name}}}", Uri.EscapeDataString(fields[name]!.ToString()), StringComparison.Ordinal);
            fields.Remove(name);
        }

        IEnumerable<string> query =
            from field in operation.HasJsonBody ? [] : fields
            from value in (field.Value as JsonArray)?.ToArray() ?? [field.Value]
            select $"{field.Key}={Uri.EscapeDataString(value!.ToString())}";
        byte[]? body = operation.HasJsonBody ? Encoding.UTF8.GetBytes(fields.ToJsonString()) : step.Upload;
        return client.SendAsync(operation.Route.Method, $"{path}?{string.Join('&', isDryRun ? query.Append("dryRun=true") : query)}", body);
    }
}
