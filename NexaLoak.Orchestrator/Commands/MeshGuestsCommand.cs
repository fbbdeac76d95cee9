using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Features.Mesh.Guests;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak mesh guests</c>: machines in the mesh that are no servers of the fleet.</summary>
internal static class MeshGuestsCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The peer's name." };
    private static readonly Argument<string> Server = new("SERVER") { Description = "The new gateway server." };
    private static readonly Option<string?> Key = new("--public-key", "--key")
    {
        Description = "The peer's public key. By default a key pair is generated, and the private key appears only in the output.",
        HelpName = "KEY",
    };
    private static readonly Option<string?> Gate = new("--gateway", "--gate")
    {
        Description = "The server that the peer connects to. The default is the one with the fewest peers.",
        HelpName = "SERVER",
    };

    public static Command Build()
    {
        var add = new Command("add", "Add an external peer, and print its WireGuard config.") { Name, Key, Gate, LocalNode.Config };
        add.WithExamples("nexaloak mesh guests add laptop --gateway n2 > mesh.conf");
        add.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node =>
            arguments.GetValue(Key) is { } key ? AddAsync(node, arguments.GetRequiredValue(Name), key, null, arguments.GetValue(Gate), cancellation) : AddNewAsync(node, arguments.GetRequiredValue(Name), WireGuardKey.Create(), null, arguments.GetValue(Gate), cancellation)));
        var show = new Command("show", "Show a peer's WireGuard config, without its private key.") { Name, LocalNode.Config };
        show.WithExamples("nexaloak mesh guests show laptop");
        show.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.GetAsync(PathOf(arguments), cancellation)));
        var remove = new Command("remove", "Remove an external peer.") { Name, LocalNode.Config, LocalNode.Json };
        remove.WithExamples("nexaloak mesh guests remove laptop");
        remove.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.DeleteAsync(PathOf(arguments), cancellation)));
        var move = new Command("move", "Move a peer to another gateway, and print its new WireGuard config.")
        {
            Name,
            Server,
            LocalNode.Config,
        };
        move.WithExamples("nexaloak mesh guests move laptop n3");
        move.SetPost(arguments => $"{PathOf(arguments)}/gate?server={Uri.EscapeDataString(arguments.GetRequiredValue(Server))}");
        var command = new Command(
            "guests",
            "List or change the external WireGuard peers (guests): machines in the mesh that are not fleet servers."
        )
        {
            add,
            show,
            remove,
            move,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak mesh guests");
        command.SetQuery("mesh/guests");
        return command.WithDefaultVerb("nexaloak mesh guests list", "List the external peers.");
    }

    /// <summary>Lets one in whose private key is made here. It stays on this machine.</summary>
    /// <returns>The whole WireGuard configuration.</returns>
    public static async Task<string> AddNewAsync(OperatorClient node, string name, string key, ulong? id, string? gate, CancellationToken cancellationToken)
    {
        string file = await AddAsync(node, name, WireGuardKey.PublicOf(WireGuardKey.Parse(key)!).ToBase64(), id, gate, cancellationToken);
        return WithKey(file, key);
    }

    /// <summary>The WireGuard configuration of one that is in already.</summary>
    public static async Task<string> ShowAsync(OperatorClient node, string name, string key, CancellationToken cancellationToken) =>
        WithKey(await node.GetAsync($"mesh/guests/{Uri.EscapeDataString(name)}", cancellationToken), key);

    private static string WithKey(string file, string key) => file.Replace(GuestFile.PrivateKeyPlace, key, StringComparison.Ordinal);

    private static Task<string> AddAsync(OperatorClient node, string name, string key, ulong? id, string? gate, CancellationToken cancellationToken) => node.PostAsync(
        V1Url.Of("mesh/guests", ("name", name), ("key", key), ("id", id), ("gate", gate)), "", cancellationToken);

    private static string PathOf(ParseResult arguments) => $"mesh/guests/{Uri.EscapeDataString(arguments.GetRequiredValue(Name))}";
}
