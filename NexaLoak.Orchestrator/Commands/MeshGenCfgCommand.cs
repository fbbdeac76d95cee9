using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.EtherGuard;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Mesh.Guests;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak mesh gencfg</c>: lets the nodes of an EtherGuard network into the mesh, and writes a WireGuard configuration for each.</summary>
internal static class MeshGenCfgCommand
{
    // The file's name becomes that of the interface, which Linux cuts there.
    private const int LongestName = 15;

    private static readonly Argument<string> Network = new("FILE")
    {
        Description = "EtherGuard's gensuper.yaml, unchanged; - for standard input.",
    };
    private static readonly Option<string?> Out = new("--out")
    {
        Description = "Output directory. Overrides the one in the file.",
        HelpName = "DIR",
    };

    public static Command Build()
    {
        var command = new Command(
            "gencfg",
            "Add the nodes of an EtherGuard network as external peers, and write a WireGuard config for each."
        )
        {
            Network,
            Out,
            LocalNode.Config,
        };
        command.WithExamples("nexaloak mesh gencfg gensuper.yaml --out peers");
        command.SetAction(async (arguments, cancellation) =>
        {
            var network = NetworkFile.Parse(await TextInput.ReadAsync(arguments.GetValue(Network), "the network", cancellation));
            string folder = Path.GetFullPath(arguments.GetValue(Out) ?? (network.Folder.Length > 0 ? network.Folder : "mesh"));
            using OperatorClient node = LocalNode.Connect(arguments);
            try
            {
                await WriteAsync(network, folder, node, arguments.InvocationConfiguration.Output, cancellation);
                return 0;
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw new OperatorException($"{folder} can't be written: {error.Message} Specify another directory with --out.", error);
            }
        });
        return command;
    }

    private static async Task WriteAsync(NetworkFile network, string folder, OperatorClient node, TextWriter output, CancellationToken cancellationToken)
    {
        // By their addresses, which are made of their ids.
        Dictionary<ulong, string> servers = await ReadNamesAsync(node, "mesh", "servers", cancellationToken), guests = await ReadNamesAsync(node, "mesh/guests", null, cancellationToken);
        int written = 0;
        foreach (ulong id in network.Nodes)
        {
            string name = NameOf(network.Name, id), file = Path.Combine(folder, $"{name}.conf"), keyFile = Path.Combine(folder, $"{name}.key");
            string? guest = guests.GetValueOrDefault(id) ?? guests.Values.FirstOrDefault(known => known == name);

            // The key is written first, and goes when the configuration has it.
            bool isLeft = File.Exists(keyFile), isUnfinished = isLeft && guests.GetValueOrDefault(id) == name;
            string? reason =
                servers.TryGetValue(id, out string? server) ? $"{server}, a server of the fleet, which needs no file."
                : guest is not null && !isUnfinished ? $"{guest} is already in the mesh."
                : guest is null && File.Exists(file)
                    ? $"{file} exists, but the mesh has no such peer. Move the file away, and run the command again."
                : null;
            if (reason is null)
            {
                PrivateFile.CreateFolder(folder);
                string key = isLeft ? await File.ReadAllTextAsync(keyFile, cancellationToken) : WireGuardKey.Create();
                PrivateFile.Replace(keyFile, key);
                PrivateFile.Replace(file, isUnfinished ? await MeshGuestsCommand.ShowAsync(node, name, key, cancellationToken) : await MeshGuestsCommand.AddNewAsync(node, name, key, id, gate: null, cancellationToken));
                File.Delete(keyFile);
                written++;
            }

            output.WriteLine($"{id}: {reason ?? file}");
        }

        output.WriteLine(
            written == 0
                ? "Nothing was written."
                : "Copy each file to its machine, over a channel you trust: it contains the private key. "
                    + $"Then run there: wg-quick up ./{NameOf(network.Name, network.Nodes[^1])}.conf"
        );
    }

    private static async Task<Dictionary<ulong, string>> ReadNamesAsync(OperatorClient node, string path, string? part, CancellationToken cancellationToken)
    {
        using var answer = JsonDocument.Parse(await node.GetAsync($"{path}?json=true", cancellationToken));
        return (part is null ? answer.RootElement : answer.RootElement.GetProperty(part)).EnumerateArray().ToDictionary(
            member => MeshAddresses.IdOf(IPAddress.Parse(member.GetProperty("address").GetString()!)), member => member.GetProperty("name").GetString()!);
    }

    private static string NameOf(string network, ulong id)
    {
        string number = id.ToString(CultureInfo.InvariantCulture);
        string plain = string.Concat(network.Where(sign => char.IsAsciiLetterOrDigit(sign) || sign is '_' or '-'));
        string name = plain.Length > 0 ? plain : "mesh";
        return $"{name[..Math.Min(name.Length, LongestName - number.Length)]}{number}";
    }
}
