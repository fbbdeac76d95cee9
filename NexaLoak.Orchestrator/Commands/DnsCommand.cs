using System.CommandLine;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak dns</c>: takes over records that were made by hand, and gives up names.</summary>
internal static class DnsCommand
{
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Only say which records would become the fleet's." };

    private static readonly Argument<string> Name = new("NAME") { Description = "The full name, such as vpn.example.com." };

    private static readonly Option<bool> LeaveRecords = new("--leave-records")
    {
        Description = "Forget the name without deleting anything: for a zone that the token can't reach any more.",
    };

    public static Command Build()
    {
        var adopt = new Command("adopt", "Let the fleet take over the records of its servers that somebody else made.") { DryRun, LocalNode.Config, LocalNode.Json };
        adopt.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => arguments.GetValue(DryRun)
            ? node.GetAsync("dns/found", cancellation)
            : node.PostAsync("dns/adopt", "", cancellation)));
        var retire = new Command("retire", "Delete the fleet's records at a name that is no longer configured, and stop serving it.")
        {
            Name, LeaveRecords, LocalNode.Config, LocalNode.Json,
        };
        retire.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.PostAsync(
            arguments.GetValue(LeaveRecords) ? "dns/retire?leaveRecords=true" : "dns/retire", ReadName(arguments), cancellation)));
        var cdn = new Command("cdn", "Have a new name lead to the servers through Cloudflare's network, for users who reach none of them.") { Name, LocalNode.Config, LocalNode.Json };
        cdn.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.PostAsync("dns/cdn", ReadName(arguments), cancellation)));
        return new Command("dns", "Bring an existing domain, leave an old one, or add a way around a censor.") { adopt, retire, cdn };
    }

    private static string ReadName(ParseResult arguments) => DomainName.TryParse(arguments.GetRequiredValue(Name), out string name)
        ? name
        : throw new OperatorException($"'{arguments.GetRequiredValue(Name)}' is not a domain name in full, such as vpn.example.com.");
}
