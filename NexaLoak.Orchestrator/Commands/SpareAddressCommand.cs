using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers address spare</c>: the addresses that replace blocked ones.</summary>
internal static class SpareAddressCommand
{
    private static readonly Argument<string> Name = NameArguments.Server;
    private static readonly Argument<string> Address = new("ADDRESS") { Description = "A further IPv4 address of that server." };
    private static readonly PageRequest All = new(SpareAddress.MaxPerFleet);
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static Command Build()
    {
        var list = new Command("list", "List the spare addresses, and whether they work.") { LocalNode.Config, LocalNode.Json };
        list.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => ListAsync(node, cancellation)));
        return new Command("spare", "Set spare addresses, which stay unpublished until one replaces a blocked address.")
        {
            list.WithExamples("nexaloak servers address spare list"),
            Build("add", "Add a spare address, and test it. The server's network must already be configured for it.", AddAsync),
            Build("remove", "Remove a spare address.", RemoveAsync),
        }.WithExamples("nexaloak servers address spare add n1 198.51.100.7");
    }

    private static Command Build(
        string verb,
        string description,
        Func<OperatorClient, SpareAddressRequest, CancellationToken, Task<string>> run
    )
    {
        var command = new Command(verb, description) { Name, Address, LocalNode.Config, LocalNode.Json };
        command.SetAction(
            (arguments, cancellation) =>
            {
                var request = new SpareAddressRequest(arguments.GetRequiredValue(Name), arguments.GetRequiredValue(Address));
                return LocalNode.AskAsync(arguments, node => run(node, request, cancellation));
            }
        );
        return command.WithExamples($"nexaloak servers address spare {verb} n1 198.51.100.7");
    }

    private static async Task<string> ListAsync(OperatorClient node, CancellationToken cancellation)
    {
        Page<SpareAddressResponse> page = await node.CallAsync(SpareAddressOperations.List, All, cancellation);
        int width = page.Items.Max(spare => (int?)spare.Server.Length) ?? 0;
        IEnumerable<string> lines = page
            .Items.OrderBy(spare => spare.Server, StringComparer.Ordinal)
            .Select(spare => $"{spare.Server.PadRight(width)}  {spare.Address, -15}  {spare.State.Replace('_', ' ')}");
        return node.WantsJson ? JsonSerializer.Serialize(page, SpareAddressOperations.List.ResponseType!)
            : page.Total == 0 ? "There are no spare addresses. Add one with 'nexaloak servers address spare add NAME ADDRESS'."
            : string.Join('\n', lines);
    }

    private static async Task<string> AddAsync(OperatorClient node, SpareAddressRequest request, CancellationToken cancellation)
    {
        SpareAddressResponse spare = await node.CallAsync(SpareAddressOperations.Add, request, cancellation);
        long started = Stopwatch.GetTimestamp();
        while (spare.State == "untested" && Stopwatch.GetElapsedTime(started) < TestTimeout)
        {
            await Task.Delay(PollInterval, cancellation);
            Page<SpareAddressResponse> page = await node.CallAsync(SpareAddressOperations.List, All, cancellation);
            spare = page.Items.FirstOrDefault(one => one.Address == request.Address) ?? spare;
        }

        return node.WantsJson ? JsonSerializer.Serialize(spare, SpareAddressOperations.Add.ResponseType!) : Describe(spare);
    }

    private static async Task<string> RemoveAsync(OperatorClient node, SpareAddressRequest request, CancellationToken cancellation)
    {
        RemovedResponse removed = await node.CallAsync(SpareAddressOperations.Remove, request, cancellation);
        return node.WantsJson
            ? JsonSerializer.Serialize(removed, SpareAddressOperations.Remove.ResponseType!)
            : $"{request.Address} is no longer a spare address of {request.Name}.";
    }

    private static string Describe(SpareAddressResponse spare) =>
        spare.State switch
        {
            "ready" => $"{spare.Server} answers at the spare address {spare.Address}, and moves there if its address is banned.",
            "in_use" => $"{spare.Server} has moved to {spare.Address}.",
            "unreachable" => $"Warning: {spare.Address} is saved, but does not reach {spare.Server}. Add it to that server's network "
                + "configuration, and open the same ports as for its current address. The fleet keeps testing it.",
            _ => $"{spare.Address} is saved, but not tested yet. "
                + $"'nexaloak servers address spare list' shows the result once {spare.Server} is up.",
        };
}
