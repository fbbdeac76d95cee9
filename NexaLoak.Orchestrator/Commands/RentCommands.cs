using System.CommandLine;
using System.Globalization;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Provisioning;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers provision</c>, <c>replace</c> and <c>scale</c>: new servers by one command each.</summary>
internal static class RentCommands
{
    private const int MostServers = 1_000;
    private const int GivenUp = 1;
    private const string Ordered = "The server is ordered. 'nexaloak status' shows the progress.";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private static readonly Argument<string> Name = NameArguments.Server;
    private static readonly Argument<int> Servers = new("N") { Description = "The target number of servers." };
    private static readonly Option<string?> Cloud = new("--cloud")
    {
        Description = "The provider's name in the cloud config.",
        HelpName = "NAME",
    };
    private static readonly Option<string?> Region = new("--region")
    {
        Description = "The provider's name for the region.",
        HelpName = "NAME",
    };
    private static readonly Option<int?> Wait = CheckedOption.Wait(
        "Seconds that surplus servers stay after their removal from DNS. The default is 600."
    );
    private static readonly Option<bool> NoWait = new("--no-wait") { Description = "Order the server, and return without waiting for it." };

    /// <summary>Adds a server.</summary>
    public static Command BuildProvision()
    {
        var command = new Command("provision", "Add a cloud server: create, set up, test and publish it.")
        {
            Cloud,
            Region,
            OperationCalls.DryRun,
            Confirmation.Yes,
            NoWait,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak servers provision --dry-run", "nexaloak servers provision --cloud hetzner --region fsn1");
        command.SetAction((arguments, cancellation) => OrderAsync(arguments, replaces: null, cancellation));
        return command;
    }

    /// <summary>Puts a new server in the place of another one.</summary>
    public static Command BuildReplace()
    {
        var command = new Command(
            "replace",
            "Replace a server with a new cloud server. The old one is removed once the new one serves users."
        )
        {
            Name,
            Cloud,
            Region,
            OperationCalls.DryRun,
            Confirmation.Yes,
            NoWait,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak servers replace n4");
        command.SetAction((arguments, cancellation) => OrderAsync(arguments, arguments.GetRequiredValue(Name), cancellation));
        return command;
    }

    /// <summary>Brings the fleet to a number of servers.</summary>
    public static Command BuildScale()
    {
        Servers.Validators.Add(static result =>
        {
            if (result.Tokens is [var token] && !(int.TryParse(token.Value, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count is >= 1 and <= MostServers))
            {
                result.AddError($"'{token.Value}' is not a number of servers from 1 to {MostServers}.");
            }
        });
        var command = new Command("scale", "Provision or delete cloud servers to reach a number. The least used ones are deleted first.")
        {
            Servers,
            OperationCalls.DryRun,
            Confirmation.Yes,
            Wait,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak servers scale 8 --dry-run");
        return command.Calls(
            () => ProvisioningOperations.Scale, arguments => new ScaleRequest(arguments.GetValue(Servers), arguments.GetValue(Wait)));
    }

    private static async Task<int> OrderAsync(ParseResult arguments, string? replaces, CancellationToken cancellationToken)
    {
        using OperatorClient node = LocalNode.Connect(arguments);
        bool isDryRun = arguments.GetValue(OperationCalls.DryRun);
        var request = new CreateOrderRequest(replaces, arguments.GetValue(Cloud), arguments.GetValue(Region));
        await node.ConfirmAsync(ProvisioningOperations.CreateOrder, request, arguments, cancellationToken);
        string answer = await node.RenderAsync(ProvisioningOperations.CreateOrder, request, cancellationToken, isDryRun);
        TextWriter output = arguments.InvocationConfiguration.Output;
        if (isDryRun || node.WantsJson)
        {
            output.WriteLine(answer);
            return 0;
        }

        if (arguments.GetValue(NoWait))
        {
            output.WriteLine(Ordered);
            return 0;
        }

        return await FollowAsync(node, answer, output, cancellationToken);
    }

    // Whoever ends this ends the watching, and not the work.
    private static async Task<int> FollowAsync(OperatorClient node, string order, TextWriter output, CancellationToken cancellationToken)
    {
        int shown = 0;
        string lastNote = "";
        while (true)
        {
            var progress = OrderProgress.Parse(await node.GetAsync($"machines/{Uri.EscapeDataString(order)}?json=true", cancellationToken));
            foreach (string line in progress.Lines.Skip(shown))
            {
                output.WriteLine(line);
                shown++;
            }

            if (progress.Note.Length > 0 && progress.Note != lastNote)
            {
                lastNote = progress.Note;
                output.WriteLine($"          {lastNote}");
            }

            if (progress.State != OrderResponse.InProgress)
            {
                return progress.State == OrderResponse.Done ? 0 : GivenUp;
            }

            await Task.Delay(Interval, cancellationToken);
        }
    }
}
