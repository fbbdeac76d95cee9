using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Certificates;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Certificates;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak dns certificate</c>: that of the service's domain.</summary>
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

    private static readonly Option<string> Authority = new("--acme-url", "--authority")
    {
        Description = "ACME directory URL of the CA.",
        HelpName = "URL",
        DefaultValueFactory = _ => CertificateAccount.UsualAuthority,
    };

    public static Command Build()
    {
        var get = new Command("enable", "Get a wildcard certificate for each name from Let's Encrypt, and renew them automatically.")
        {
            Agree,
            Email,
            Authority,
            LocalNode.Config,
            LocalNode.Json,
        };
        get.WithExamples("nexaloak dns certificate enable --agree --email you@example.com");
        get.Validators.Add(result =>
        {
            if (!result.GetValue(Agree))
            {
                result.AddError("Let's Encrypt's terms are at https://letsencrypt.org/repository/. Add --agree if you agree to them");
            }
        });
        get.SetAction(GetAsync);
        var stop = new Command("disable", "Stop renewing the certificate. It stays in use.") { LocalNode.Config, LocalNode.Json };
        stop.WithExamples("nexaloak dns certificate disable");
        stop.Calls(() => CertificateOperations.StopRenewal, _ => new EmptyRequest());
        var command = new Command("certificate", "Show the domain's TLS certificate, or have the fleet get and renew it.")
        {
            get,
            stop,
            CertificateFileCommands.BuildImport(),
            CertificateFileCommands.BuildFollow(),
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak dns certificate");
        command.Calls(() => CertificateOperations.Get, _ => new EmptyRequest());
        return command.WithDefaultVerb("nexaloak dns certificate show", "Show each served certificate, and when it expires.");
    }

    private static async Task<int> GetAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using var node = LocalNode.Connect(arguments, Patience);
        var request = new IssueCertificateRequest(arguments.GetValue(Authority)!, arguments.GetValue(Email));
        string result = await node.RenderAsync(CertificateOperations.Issue, request, cancellationToken);
        arguments.InvocationConfiguration.Output.WriteLine(result);
        return 0;
    }
}
