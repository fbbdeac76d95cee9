using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Bans;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak bans</c>: who keeps which server from its users, and who says so.</summary>
internal static class BanCommand
{
    private static readonly Argument<string> Probe = new("NAME") { Description = "A name for the probe." };
    private static readonly Option<string?> Network = new("--network")
    {
        Description = "The network that the probe runs in, such as AS64501.",
        HelpName = "NAME",
    };
    private static readonly Option<string?> Country = new("--country") { Description = "The network's country, such as IR.", HelpName = "NAME" };
    private static readonly Option<bool> Revoke = new("--revoke") { Hidden = true };

    public static Command Build() =>
        new Command("bans", "Show servers that a censor blocks; set up observers and leak containment.")
        {
            Verbs.Create("list", "List each server's ban state, and which networks reach it.")
                .Calls(() => BanOperations.List, _ => new PageRequest())
                .WithExamples("nexaloak bans list"),
            Verbs.Create("confirm", "Mark a server as banned. It leaves DNS once another server works.", NameArguments.Server)
                .Calls(() => BanOperations.Confirm, NameArguments.ReadServer)
                .WithExamples("nexaloak bans confirm n4"),
            Verbs.Create("clear", "Mark a server as not banned, so that it returns to DNS.", NameArguments.Server)
                .Calls(() => BanOperations.Clear, NameArguments.ReadServer)
                .WithExamples("nexaloak bans clear n4"),
            BuildObservers(),
            BuildProbes(),
        }.WithExamples("nexaloak bans list", "nexaloak bans clear n4");

    private static Command BuildObservers()
    {
        var file = new Argument<string?>("FILE") { Description = "The observer config; - for standard input." };
        return Verbs.Create("observers", "List or set the observers that test the servers from the users' countries.")
            .WithChange(Verbs.Create("set", "Set them.", file).WithExamples("nexaloak bans observers set observers.json"), ObserversAsync)
            .WithDefaultVerb("nexaloak bans observers list", "List them, with the probes.")
            .WithExamples("nexaloak bans observers");
    }

    private static Command BuildProbes()
    {
        Command add = Verbs.Create("add", "Create a token for 'nexaloak bans probes run'.", Probe, Network, Country, Revoke);
        add.SetAction((arguments, cancellation) => arguments.GetValue(Revoke)
            ? OperationCalls.PrintAsync(ProbeOperations.Delete, ReadName(arguments), arguments, cancellation)
            : OperationCalls.PrintAsync(ProbeOperations.Create, ReadNew(arguments), arguments, cancellation));
        return new Command("probes", "Test the servers from your own machines inside a country.")
        {
            Verbs.Create("list", "List the probes, with the other observers.")
                .Calls(() => BanOperations.ListObservers, _ => new PageRequest())
                .WithExamples("nexaloak bans probes list"),
            add.WithExamples("nexaloak bans probes add home --network AS64501 --country IR"),
            Verbs.Create("remove", "Revoke a probe's token.", Probe)
                .Calls(() => ProbeOperations.Delete, ReadName)
                .WithExamples("nexaloak bans probes remove home"),
            ProbeCommand.Build(),
        }.WithExamples("nexaloak bans probes list");

        static NameRequest ReadName(ParseResult arguments) => new(arguments.GetRequiredValue(Probe));

        static CreateProbeRequest ReadNew(ParseResult arguments) =>
            new(arguments.GetRequiredValue(Probe), arguments.GetValue(Network), arguments.GetValue(Country));
    }

    private static async Task<int> ObserversAsync(string? file, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (file is null)
        {
            return await OperationCalls.PrintAsync(BanOperations.ListObservers, new PageRequest(), arguments, cancellationToken);
        }

        var request = new ContentRequest(await TextInput.ReadAsync(file, "the observer config", cancellationToken));
        return await OperationCalls.PrintAsync(BanOperations.SetObserverConfig, request, arguments, cancellationToken);
    }
}
