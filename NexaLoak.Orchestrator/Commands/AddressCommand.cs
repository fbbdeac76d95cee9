using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Membership.Addresses;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers address</c>: manages the servers' IP addresses.</summary>
internal static class AddressCommand
{
    public static Command Build() =>
        new Command("address", "Manage the servers' IP addresses.") { BuildSet(), SpareAddressCommand.Build() }.WithExamples(
            "nexaloak servers address set n1=203.0.113.9"
        );

    private static Command BuildSet()
    {
        var servers = new Argument<string[]>("NAME=ADDRESS")
        {
            Description = "A server's name, as in 'nexaloak status', and its new public IPv4 address.",
            Arity = ArgumentArity.OneOrMore,
        };
        servers.Validators.Add(result =>
        {
            if (result.Tokens.FirstOrDefault(token => token.Value.Split('=') is not [{ Length: > 0 }, { Length: > 0 }]) is { } wrong)
            {
                result.AddError($"'{wrong.Value}' is not a name with an address, such as n1=203.0.113.9.");
            }
        });
        var command = new Command(
            "set",
            "Set the new address of a server behind NAT, or of voters that all moved at once. It needs no leader."
        )
        {
            servers,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, async node =>
                {
                    var request = new ServerAddressList([.. arguments.GetRequiredValue(servers).Select(Parse)]);
                    ServerAddressList moved = await node.CallAsync(AddressOperations.Set, request, cancellation);
                    return node.WantsJson ? JsonSerializer.Serialize(moved, AddressOperations.Set.ResponseType!) : Describe(moved);
                }));
        return command.WithExamples(
            "nexaloak servers address set n1=203.0.113.9",
            "nexaloak servers address set n1=203.0.113.9 n2=198.51.100.4 n3=192.0.2.7"
        );
    }

    private static NamedAddress Parse(string pair) => new(pair.Split('=')[0], pair.Split('=')[1]);

    private static string Describe(ServerAddressList moved) =>
        string.Concat(moved.Servers.Select(server => $"{server.Name} is at {server.Address}.\n"))
        + "DNS and subscriptions follow once the VPN service answers there: see 'nexaloak status'.";
}
