using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Vpn.Certificates;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Commands.Certificates;

/// <summary><c>nexaloak dns certificate import</c> and <c>follow</c>, for certificates that another program renews.</summary>
internal static class CertificateFileCommands
{
    public static Command BuildImport()
    {
        var chain = new Argument<string>("CHAIN") { Description = "PEM file with the full chain." };
        Argument<string?> key = KeyArgument();
        var followed = new Option<bool>("--followed") { Description = "Record that CHAIN is imported after each renewal." };
        var command = new Command("import", "Replace a certificate in the VPN config with a renewed one.")
        {
            chain,
            key,
            followed,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak dns certificate import fullchain.pem privkey.pem");
        return command.Calls(
            () => CertificateImport.Operation,
            arguments => CertificatePair.Read(arguments.GetValue(chain)!, arguments.GetValue(key)).ToRequest(arguments.GetValue(followed)),
            Describe
        );
    }

    public static Command BuildFollow()
    {
        var chain = new Argument<string?>("CHAIN")
        {
            Description = "PEM file with the full chain. Default: search the directories of certbot, acme.sh and the panels.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Argument<string?> key = KeyArgument();
        var command = new Command("follow", "Import a certificate whenever acme.sh or certbot renews it. Run this as root on that voter.")
        {
            chain,
            key,
            LocalNode.Config,
        };
        command.WithExamples(
            "nexaloak dns certificate follow",
            "nexaloak dns certificate follow /root/cert/ip/fullchain.pem /root/cert/ip/privkey.pem"
        );
        command.SetAction(
            (arguments, cancellation) => FollowAsync(arguments, arguments.GetValue(chain), arguments.GetValue(key), cancellation)
        );
        return command;
    }

    private static Argument<string?> KeyArgument() =>
        new("KEY") { Description = "PEM file with the private key. Default: CHAIN.", Arity = ArgumentArity.ZeroOrOne };

    private static async Task<int> FollowAsync(ParseResult arguments, string? chain, string? key, CancellationToken cancellationToken)
    {
        NodeConfiguration configuration = LocalNode.Read(arguments);
        using var node = new OperatorClient(configuration.DataDirectory);
        CertificatePair[] pairs = chain is null
            ? Search((await node.CallAsync(CertificateOperations.Get, new(), cancellationToken)).Others ?? [])
            : [CertificatePair.Read(chain, key)];
        foreach (CertificatePair pair in pairs)
        {
            // The import records that the file is followed, so whatever prevents that must show before it.
            var units = new FollowerUnits(pair, Environment.ProcessPath!, Path.GetFullPath(configuration.File));
            units.RequireInstallable();
            ImportCertificateResponse result = await node.CallAsync(CertificateImport.Operation, pair.ToRequest(true), cancellationToken);
            if (!result.InUse)
            {
                throw new OperatorException(Describe(result));
            }

            await units.InstallAsync(cancellationToken);
            arguments.InvocationConfiguration.Output.WriteLine(
                $"{Describe(result)}\n{units.Name}.service imports {pair.ChainFile} after each renewal."
            );
        }

        return 0;
    }

    private static CertificatePair[] Search(IReadOnlyList<OtherCertificateResponse> served) =>
        CertificatePair.Find(served, CertificatePair.UsualDirectories) is [_, ..] found ? found
        : served.Any(one => one is { InConfig: true, SelfSigned: false })
            ? throw new OperatorException(
                $"No certificate of the VPN config has a readable file in {Words.List(CertificatePair.UsualDirectories)}. "
                    + "Run the command as root on the server that renews it, or name the files of the chain and the key."
            )
        : throw new OperatorException("The VPN config holds no CA-issued certificate, so there is nothing to follow.");

    private static string Describe(ImportCertificateResponse result)
    {
        string subject = $"for {Words.List(result.Names)}, valid until {Words.Moment(result.ExpiresAt.ToUnixTimeMilliseconds())}";
        return result.Changed ? $"The VPN config now has the certificate {subject}. 'nexaloak vpn rollout' shows its rollout."
            : result.InUse ? $"The VPN config already has the certificate {subject}, or a newer one."
            : $"The VPN config holds no certificate for only {Words.List(result.Names)}. 'nexaloak dns certificate' lists them all.";
    }
}
