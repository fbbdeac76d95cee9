using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Features.Certificates;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak certificate</c>: that of the service's domain.</summary>
internal static class CertificateCommand
{
    // A name usually takes a minute: at most 3 for the name servers, and 2 for each of the CA's steps. Names are ordered in turn.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(45);

    private static readonly Option<string> Email = new("--email")
    {
        Description = "Contact address for the certificate authority (CA).",
        HelpName = "ADDRESS",
        DefaultValueFactory = _ => "",
    };

    private static readonly Option<bool> Agree = new("--agree") { Description = "Accept the CA's terms of service." };

    private static readonly Option<string> Authority = new("--authority")
    {
        Description = "ACME directory URL of the CA.",
        HelpName = "URL",
        DefaultValueFactory = _ => CertificateAccount.UsualAuthority,
    };

    public static Command Build()
    {
        var get = new Command("get", "Get a wildcard certificate for each name from Let's Encrypt, and renew them automatically.")
        {
            Agree,
            Email,
            Authority,
            LocalNode.Config,
            LocalNode.Json,
        };
        get.WithExamples("nexaloak certificate get --agree --email you@example.com");
        get.Validators.Add(result =>
        {
            if (!result.GetValue(Agree))
            {
                result.AddError("Let's Encrypt's terms are at https://letsencrypt.org/repository/. Add --agree if you agree to them");
            }
        });
        get.SetAction(GetAsync);
        var stop = new Command("stop", "Stop renewing the certificate. It stays in use.") { LocalNode.Config, LocalNode.Json };
        stop.WithExamples("nexaloak certificate stop");
        stop.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.DeleteAsync($"certificate", cancellation)));
        var command = new Command("certificate", "Show, get or stop renewing the domain's TLS certificate.")
        {
            get,
            stop,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak certificate");
        command.SetQuery("certificate");
        return command;
    }

    private static async Task<int> GetAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using var node = LocalNode.Connect(arguments, Patience);
        string query = $"certificate?authority={Uri.EscapeDataString(arguments.GetValue(Authority)!)}&email={Uri.EscapeDataString(arguments.GetValue(Email)!)}";
        await arguments.InvocationConfiguration.Output.WriteLineAsync(await node.PostAsync(query, "", cancellationToken));
        return 0;
    }
}
