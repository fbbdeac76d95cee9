using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak secrets</c>: gives the fleet what only its voters may know.</summary>
internal static class SecretsCommand
{
    private static readonly Argument<string> Name = new("NAME")
    {
        Description = "cloudflare for the Cloudflare API token, domain-tls for the domain's certificate and key, or a name of your own.",
    };

    private static readonly Option<string?> From = new("--file")
    {
        Description = "File with the secret. The default is standard input.",
        HelpName = "FILE",
    };

    public static Command Build()
    {
        var set = new Command("set", "Set or rotate a secret, such as the Cloudflare token.")
        {
            Name,
            From,
            LocalNode.Config,
            LocalNode.Json,
        };
        set.WithExamples("nexaloak secrets set cloudflare --file token");
        set.SetAction(SetAsync);
        var list = new Command("list", "List the secrets' names, and when they were set.") { LocalNode.Config, LocalNode.Json };
        list.WithExamples("nexaloak secrets list");
        list.SetQuery("secrets");
        var remove = new Command("remove", "Remove a secret.") { Name, LocalNode.Config, LocalNode.Json };
        remove.WithExamples("nexaloak secrets remove hetzner");
        remove.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.DeleteAsync(Path(arguments), cancellation)));
        return new Command(
            "secrets",
            "Set, rotate or remove secrets, such as the Cloudflare token. They are encrypted, and only voters can read them."
        )
        {
            set,
            list,
            remove,
        }.WithExamples("nexaloak secrets list", "nexaloak secrets set cloudflare --file token");
    }

    private static async Task<int> SetAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string text = (await TextInput.ReadAsync(arguments.GetValue(From), "the secret", cancellationToken)).Trim();
        return text.Length > 0
            ? await LocalNode.AskAsync(arguments, node => node.PostAsync(Path(arguments), text, cancellationToken))
            : throw new OperatorException("The secret is empty. Write it to standard input, or specify a file with --file.");
    }

    private static string Path(ParseResult arguments)
    {
        string name = arguments.GetRequiredValue(Name).Trim();
        return FleetRules.IsName(name)
            ? $"secrets/{name}"
            : throw new OperatorException(
                $"'{name}' is not a valid secret name. Use 1 to {FleetLimits.NameLength} lower-case letters, digits and hyphens."
            );
    }
}
