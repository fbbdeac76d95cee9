using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;

namespace NexaLoak.Orchestrator.Features.Mesh.Guests;

/// <summary>Writes the configuration with which a guest's WireGuard comes into the mesh: a pure function.</summary>
internal static class GuestFile
{
    /// <summary>Stands where the private key belongs, which only the guest has.</summary>
    public const string PrivateKeyPlace = "PUT-YOUR-PRIVATE-KEY-HERE";

    private const string Interface = "[Interface]";
    private const string Peer = "[Peer]";

    // What the guest's packets are wrapped into on their way from server to server.
    private const int LargestPacket = 1_370;

    // Routers on the way forget who is quiet for half a minute.
    private const int KeepAliveSeconds = 25;

    /// <summary>The text of the file.</summary>
    /// <param name="fleet">What the fleet knows.</param>
    /// <param name="guest">Whose file.</param>
    /// <param name="template">An operator's lines, in sections as in any such file. They take the place of those that are the same for all guests; empty for none.</param>
    /// <exception cref="OperatorException">The server through which the guest comes is gone, or has no part in the mesh yet.</exception>
    public static string Of(FleetData fleet, Guest guest, string template)
    {
        if (!HasGateway(fleet, guest))
        {
            throw NoGateway(guest.Name);
        }

        FleetNode gate = fleet.NodeByRaftId(guest.Gate)!;
        ILookup<string, string> own = Sections(template);
        return string.Join('\n',
        [
            $"# {guest.Name}, external peer {guest.Id} of the mesh. Save this as /etc/wireguard/mesh.conf, and run: wg-quick up mesh",
            Interface,
            $"PrivateKey = {PrivateKeyPlace}",
            $"Address = {PrivateAddress.Of(guest.Id)}/32",
            .. Lines(own[Interface], $"MTU = {LargestPacket}"),
            "",
            $"# {gate.Name}",
            Peer,
            $"PublicKey = {fleet.Mesh.Members[guest.Gate].Key.ToBase64()}",
            $"PresharedKey = {guest.SharedKey.ToBase64()}",
            $"Endpoint = {gate.Address}:{MeshAddresses.LinkPort}",
            // WireGuard routes a network to only one peer, so a guest cannot have a second gateway.
            .. Lines(own[Peer], $"AllowedIPs = {PrivateAddress.Network}", $"PersistentKeepalive = {KeepAliveSeconds}"),
            "",
        ]);
    }

    /// <summary>Whether the guest's gateway is a server with a key in the mesh.</summary>
    public static bool HasGateway(FleetData fleet, Guest guest) =>
        fleet.NodeByRaftId(guest.Gate) is not null && fleet.Mesh.Members.GetValueOrDefault(guest.Gate) is { Key.IsEmpty: false };

    /// <summary>The error for a guest without such a gateway.</summary>
    public static OperatorException NoGateway(string name) => new(
        $"The gateway of {name} is no longer in the mesh. Choose another one: 'nexaloak mesh guests move {name} SERVER'.");

    /// <summary>Why a text is no template; <c>null</c> when it is one.</summary>
    public static string? Objection(string template) => Sections(template).SelectMany(section => section.Select(line => (section.Key, Line: line))).FirstOrDefault(one => one.Key is not (Interface or Peer) || NameOf(one.Line).Length == 0) switch
    {
        (null, _) => null,
        var (_, line) =>
            $"'{FleetRules.ToText(line)}' is not a valid line of a WireGuard configuration. Write KEY = VALUE below {Interface} or {Peer}.",
    };

    private static IEnumerable<string> Lines(IEnumerable<string> own, params string[] usual) =>
        [.. usual.Where(line => !own.Any(other => NameOf(other) == NameOf(line))), .. own.Where(line => NameOf(line) is not ("PRIVATEKEY" or "ADDRESS" or "PUBLICKEY" or "PRESHAREDKEY" or "ENDPOINT"))];

    private static string NameOf(string line) => line.Split('=', 2) is [var name, _] ? name.Trim().ToUpperInvariant() : "";

    private static ILookup<string, string> Sections(string template)
    {
        string section = "";
        List<(string Section, string Line)> lines = [];
        foreach (string line in template.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Where(line => !line.StartsWith('#')))
        {
            if (line.StartsWith('['))
            {
                section = line.Equals(Interface, StringComparison.OrdinalIgnoreCase) ? Interface : line.Equals(Peer, StringComparison.OrdinalIgnoreCase) ? Peer : line;
            }
            else
            {
                lines.Add((section, line));
            }
        }

        return lines.ToLookup(line => line.Section, line => line.Line);
    }
}
