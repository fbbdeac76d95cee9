using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak ban</c>: who keeps which server from its users, and who says so.</summary>
internal static class BanCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The server's name, as in 'nexaloak status'." };

    private static readonly Argument<string?> Document = new("FILE")
    {
        Description = "The observer config; - for standard input. Without it, list the observers.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Argument<string> Probe = new("NAME") { Description = "A name for the probe." };
    private static readonly Option<string?> Network = new("--network")
    {
        Description = "The network that the probe runs in, such as AS64501.",
        HelpName = "NAME",
    };
    private static readonly Option<string?> Country = new("--country") { Description = "The network's country, such as IR.", HelpName = "NAME" };
    private static readonly Option<bool> Revoke = new("--revoke") { Description = "Revoke the probe's token." };

    public static Command Build()
    {
        var list = new Command("list", "List each server's ban state, and which networks reach it.") { LocalNode.Config, LocalNode.Json };
        list.WithExamples("nexaloak ban list");
        list.SetQuery("bans");
        var observers = new Command("observers", "List or set the observers that test the servers from the users' countries.")
        {
            Document,
            LocalNode.Config,
            LocalNode.Json,
        };
        observers.WithExamples("nexaloak ban observers observers.json");
        observers.SetAction(ObserversAsync);
        return new Command("ban", "Show servers that a censor blocks; confirm or clear a ban.")
        {
            list,
            BuildSettle("confirm", "Mark a server as banned and remove it from DNS, even if a safeguard holds the ban back.")
                .WithExamples("nexaloak ban confirm n4"),
            BuildSettle("clear", "Mark a server as not banned, so that it returns to DNS.").WithExamples("nexaloak ban clear n4"),
            observers,
            BuildProbe(),
        }.WithExamples("nexaloak ban list", "nexaloak ban clear n4");
    }

    private static Command BuildProbe()
    {
        var command = new Command("probe", "Create a token for 'nexaloak probe', which tests the servers from inside a country.")
        {
            Probe, Network, Country, Revoke, LocalNode.Config, LocalNode.Json,
        };
        command.WithExamples("nexaloak ban probe home --network AS64501 --country IR", "nexaloak ban probe home --revoke");
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node =>
        {
            string path = $"probes/{Uri.EscapeDataString(arguments.GetRequiredValue(Probe))}";
            return arguments.GetValue(Revoke)
                ? node.DeleteAsync(path, cancellation)
                : node.PostAsync(
                    V1Url.Of(path, ("network", arguments.GetValue(Network)), ("country", arguments.GetValue(Country))), "", cancellation);
        }));
        return command;
    }

    private static Command BuildSettle(string verb, string description)
    {
        var command = new Command(verb, description) { Name, LocalNode.Config, LocalNode.Json };
        command.SetPost(arguments => $"bans/{Uri.EscapeDataString(arguments.GetRequiredValue(Name))}/{verb}");
        return command;
    }

    private static async Task<int> ObserversAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        if (arguments.GetValue(Document) is not { } file)
        {
            return await LocalNode.AskAsync(arguments, node => node.GetAsync("observers", cancellationToken));
        }

        string text = await TextInput.ReadAsync(file, "the observer config", cancellationToken);
        return await LocalNode.AskAsync(arguments, node => node.PostAsync($"observers", text, cancellationToken));
    }
}
