using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak dns</c>: the fleet's names and their records.</summary>
internal static class DnsCommand
{
    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "List the records that would be adopted, and change nothing.",
    };

    private static readonly Argument<string> Name = new("NAME") { Description = "The full name, such as vpn.example.com." };

    private static readonly Option<bool> LeaveRecords = new("--leave-records")
    {
        Description = "Forget the name without deleting its records. Use it when the token has lost access to the zone.",
    };

    public static Command Build()
    {
        var adopt = new Command("adopt", "Adopt existing DNS records that point to the fleet's servers, so that the fleet manages them.")
        {
            DryRun,
            LocalNode.Config,
            LocalNode.Json,
        };
        adopt.WithExamples("nexaloak dns adopt --dry-run");
        adopt.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => arguments.GetValue(DryRun)
            ? node.GetAsync("dns/found", cancellation)
            : node.PostAsync("dns/adopt", "", cancellation)));
        Command list = Verbs.Create("list", "List the fleet's names.")
            .Calls(() => DnsOperations.ListNames, _ => new PageRequest(), Describe)
            .WithExamples("nexaloak dns list");
        Command add = BuildSet("add", "Serve users under a standby name too, so that they stay connected if the primary name is blocked.");
        Command use = BuildSet("use", "Make a name the primary one, and add it if it is new. The other names keep working.");
        var retire = new Command("remove", "Stop serving a name, and delete its records. Links and URLs with that name stop working.")
        {
            Name, LeaveRecords, LocalNode.Config, LocalNode.Json,
        }.WithImpactOptions();
        retire.WithExamples("nexaloak dns remove old.example.com --dry-run");
        retire.SetAction(RetireAsync);
        var cdn = new Command(
            "cdn",
            "Publish the servers under a new name behind Cloudflare's CDN, for users who cannot reach them directly. "
                + "Cloudflare's terms forbid VPN traffic without its written permission."
        )
        {
            Name,
            LocalNode.Config,
            LocalNode.Json,
        };
        cdn.WithExamples("nexaloak dns cdn cdn.example.com");
        cdn.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.PostAsync("dns/cdn", ReadName(arguments), cancellation)));
        var admin = new Command(
            "admin",
            "Serve the Marzban API over HTTPS under a name that leads only to voters, and show its secret URL. Repeating it keeps the URL."
        )
        {
            Name,
            LocalNode.Config,
            LocalNode.Json,
        };
        admin.WithExamples("nexaloak dns admin office.example.com");
        admin.SetAction(SetAdminAsync);
        return new Command("dns", "Manage the fleet's domain names, their TLS certificate, and names for countries.")
            {
                list, add, use, retire, cdn, admin, adopt,
            }
            .WithExamples("nexaloak dns use vpn.example.org --dry-run", "nexaloak dns adopt --dry-run");
    }

    private static Command BuildSet(string verb, string description)
    {
        var command = new Command(verb, description) { Name, LocalNode.Config, LocalNode.Json }.WithImpactOptions();
        command.WithExamples($"nexaloak dns {verb} vpn.example.org --dry-run");
        command.SetAction((arguments, cancellation) => SetAsync(arguments, isPrimary: verb == "use", cancellation));
        return command;
    }

    private static Task<int> SetAsync(ParseResult arguments, bool isPrimary, CancellationToken cancellationToken)
    {
        var request = new SetDnsNameRequest(ReadName(arguments), isPrimary) { Force = ImpactOptions.IsForced(arguments) };
        return LocalNode.AskAsync(arguments, async node =>
        {
            bool isDryRun = arguments.GetValue(ImpactOptions.DryRun);
            await ImpactOptions.ConfirmAsync(arguments, async () => (await SendAsync(isDryRun: true)).Impact, cancellationToken);
            DnsNameResponse name = await SendAsync(isDryRun);
            return node.WantsJson ? JsonSerializer.Serialize(name, DnsOperations.SetName.ResponseType!) : Describe(name, isDryRun);

            Task<DnsNameResponse> SendAsync(bool isDryRun) => node.CallAsync(DnsOperations.SetName, request, cancellationToken, isDryRun);
        });
    }

    private static string Describe(Page<DnsNameResponse> names) =>
        TextTable.Of([["name", "state"], .. names.Items.Select(name => new[] { name.Name, name.State })]);

    private static string Describe(DnsNameResponse name, bool isDryRun)
    {
        string role = name.State == "primary" ? "the primary name" : "a standby name";
        string result = isDryRun
            ? $"{name.Name} would be {role}. Nothing was changed."
            : $"{name.Name} is {role}. A new name is used once DNS shows it and the certificate covers it; 'nexaloak status' shows the "
                + (name.State == "primary" ? "progress. Until then, 'nexaloak users show' gives the old URLs." : "progress.");
        string impact = name.Impact is null
            ? "\nThe links and subscription URLs that users hold keep working wherever their name is not blocked."
            : ImpactText.Describe(name.Impact);
        return result + impact + string.Concat((name.Warnings ?? []).Select(text => $"\nWarning: {text}"));
    }

    private static Task<int> SetAdminAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        var request = new NameRequest(ReadName(arguments));
        return LocalNode.AskAsync(arguments, async node =>
        {
            AdminNameResponse admin = await node.CallAsync(DnsOperations.SetAdminName, request, cancellationToken);
            return node.WantsJson
                ? JsonSerializer.Serialize(admin, DnsOperations.SetAdminName.ResponseType!)
                : $"{admin.Url}\nGive this URL to the bot. A new name needs a few minutes for its DNS records and its certificate."
                    + string.Concat(admin.Warnings.Select(text => $"\nWarning: {text}"));
        });
    }

    private static Task<int> RetireAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        var request = new RetireDnsNameRequest(ReadName(arguments), arguments.GetValue(LeaveRecords));
        return LocalNode.AskAsync(arguments, async node =>
        {
            await ImpactOptions.ConfirmAsync(
                arguments,
                async () => (await node.CallAsync(DnsOperations.Retire, request, cancellationToken, isDryRun: true)).Impact,
                cancellationToken
            );
            request = request with { Force = ImpactOptions.IsForced(arguments) };
            return await node.RenderAsync(DnsOperations.Retire, request, cancellationToken, arguments.GetValue(ImpactOptions.DryRun));
        });
    }

    private static string ReadName(ParseResult arguments) =>
        DomainName.TryParse(arguments.GetRequiredValue(Name), out string name)
            ? name
            : throw new OperatorException(
                $"'{arguments.GetRequiredValue(Name)}' is not a fully qualified domain name, such as vpn.example.com."
            );
}
