using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak clouds test</c>: proves that an account works, with one short-lived server.</summary>
internal static class CloudTestCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The provider's name in the cloud config." };
    private static readonly Option<string?> Region = new("--region")
    {
        Description = "The region. The default is the entry's first region with an available server.",
        HelpName = "NAME",
    };
    private static readonly Option<bool> Yes = new("--yes")
    {
        Description = "Accept the price without asking. Required without a terminal.",
    };

    public static Command Build()
    {
        var command = new Command("test", "Test a provider: create a server, set it up, add an address, and delete both. This is billed.")
        {
            Name,
            Region,
            Yes,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak clouds test hetzner", "nexaloak clouds test hetzner --region hel1 --yes");
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using OperatorClient node = LocalNode.Connect(arguments);
        TextWriter output = arguments.InvocationConfiguration.Output;
        TextWriter errors = arguments.InvocationConfiguration.Error;
        TextWriter progress = node.WantsJson ? errors : output;
        string path = $"clouds/test?json=true&cloud={Uri.EscapeDataString(arguments.GetRequiredValue(Name))}";
        string region = arguments.GetValue(Region) is { } named ? $"&region={Uri.EscapeDataString(named)}" : "";
        var quote = JsonElement.Parse(await node.PostAsync($"{path}{region}&dryRun=true", "", cancellationToken));
        progress.WriteLine(quote.Text("message"));
        if (!arguments.GetValue(Yes))
        {
            await ConfirmAsync(errors, cancellationToken);
        }

        // From here on Ctrl-C cancels the test. The order itself is awaited, because only its ID can cancel it.
        using var stop = new StopSignal();
        long cents = quote.Number("monthlyCents") + quote.Number("addressMonthlyCents");
        string accepted = string.Create(CultureInfo.InvariantCulture, $"{path}&region={quote.Text("region")}&maxMonthlyCents={cents}");
        string id = JsonElement.Parse(await node.PostAsync(accepted, "", cancellationToken)).Text("orderId");
        var watch = new CloudTestWatch(node, progress, TimeProvider.System);
        JsonElement order = await watch.FollowAsync(id, stop.Dispose, stop.Token);
        if (node.WantsJson)
        {
            output.WriteLine(order.GetRawText());
        }

        if (order.Text("failure") is { Length: > 0 } failure)
        {
            throw new OperatorException($"The test of {order.Text("cloud")} failed: {failure}");
        }

        progress.WriteLine($"{order.Text("cloud")} passed the test. Everything that the test created is deleted.");
        return 0;
    }

    private static async Task ConfirmAsync(TextWriter prompt, CancellationToken cancellationToken)
    {
        if (Console.IsInputRedirected)
        {
            throw new OperatorException("The test costs money, and there is no terminal to confirm it. Add --yes to accept the price.");
        }

        prompt.Write("Start the test? [y/N] ");
        if ((await Console.In.ReadLineAsync(cancellationToken))?.Trim().ToLowerInvariant() is not ("y" or "yes"))
        {
            throw new OperatorException("The test was not started. Nothing was created.");
        }
    }
}
