using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>An inbound that admits clients whom the VPN config itself lists. No removal, expiry or quota applies to them.</summary>
/// <param name="Name">The inbound's name in messages.</param>
/// <param name="Clients">Each one's name and credential, either of which may be empty.</param>
/// <param name="SharedPassword">The password that admits anyone; empty for none.</param>
internal sealed record UnmanagedInbound(string Name, (string Name, string Credential)[] Clients, string SharedPassword)
{
    private const int MaxNames = 5;

    private static readonly string[] Lists = ["clients", "users", "peers", "accounts"];
    private static readonly string[] CredentialKeys = ["id", "password", "auth", "pass"];

    /// <summary>Those of a config.</summary>
    public static UnmanagedInbound[] In(JsonObject root) =>
        [.. root.UserInbounds.Select(Of).Where(one => one.Clients.Length > 0 || one.SharedPassword.Length > 0)];

    /// <summary>Who can connect, as a line of the status. That is public, so it names no customer.</summary>
    public string Describe(FleetUsers users, long nowUnixMs)
    {
        int others = Clients.Count(client =>
            !users.Named(client.Name).Concat(users.OwnersOf(client.Credential)).Any(user => user.IsServed(nowUnixMs))
        );
        string admitted = Clients is []
            ? "anyone who has its password."
            : $"{Plural.Of(Clients.Length, "client")} without limits, whom 'nexaloak vpn show --template' lists."
                + (others == 0 ? "" : $" {others} of them {(others == 1 ? "is no active user" : "are no active users")} of the fleet.");
        return $"unmanaged: the inbound {Name} admits {admitted}";
    }

    /// <summary>Who of some removed users can still connect, as a sentence; <c>null</c> if none is known to.</summary>
    public string? WarnOf(IReadOnlyList<FleetUser> removed)
    {
        HashSet<string> names = [.. Clients.Select(client => UserNames.Fold(client.Name))];
        HashSet<string> credentials = [.. Clients.Select(client => client.Credential).Append(SharedPassword)];
        string[] admitted =
        [
            .. removed
                .Where(user =>
                    names.Contains(UserNames.Fold(user.Name)) || user.Credentials.Values.Append(user.Id).Any(credentials.Contains)
                )
                .Select(user => user.Name),
        ];
        return Clients is []
                ? $"Anyone who has the password of the inbound {Name} can still connect. To end that, change it with 'nexaloak vpn set'."
            : admitted is [] ? null
            : $"{List(admitted)} can still connect through the inbound {Name}, which has its own "
                + "list of clients. Remove the entry with 'nexaloak vpn set'.";
    }

    private static string List(string[] names) =>
        string.Join(", ", names.Take(MaxNames)) + (names.Length > MaxNames ? $" and {names.Length - MaxNames} more" : "");

    private static UnmanagedInbound Of(Inbound inbound)
    {
        JsonObject settings = inbound.Settings;
        JsonObject[] all = [.. Lists.SelectMany(settings.Objects)];
        (string, string)[] own =
        [
            .. from client in all
            where UserSeat.GroupOf(client) is null
            select (
                client.Text("email") ?? client.Text("user") ?? "",
                CredentialKeys.Select(client.Text).OfType<string>().FirstOrDefault("")
            ),
        ];

        // With any client, Xray ignores the one password, or takes it as the server key.
        string? shared = inbound.Protocol switch
        {
            "shadowsocks" when all is [] => settings.Text("password"),
            "hysteria" when all is [] => inbound.Stream.Section("hysteriaSettings").Text("auth"),
            _ => null,
        };
        return new UnmanagedInbound(inbound.Name, own, shared ?? "");
    }
}
