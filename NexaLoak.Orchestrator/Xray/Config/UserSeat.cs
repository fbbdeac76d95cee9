using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Where users of the fleet get in: a client of an inbound that has <c>${user}</c> or <c>${user:GROUP}</c> for its id or password in the operator's document.</summary>
/// <param name="Inbound">The inbound's tag.</param>
/// <param name="Protocol">What is spoken there.</param>
/// <param name="Group">Who gets in; empty for everybody.</param>
/// <param name="Key">Where a user's UUID goes: <c>id</c>, <c>password</c> or <c>auth</c>.</param>
/// <param name="Client">What each user has there besides.</param>
internal sealed record UserSeat(string Inbound, string Protocol, string Group, string Key, JsonObject Client)
{
    // The engines take no notice of it. A configuration by which a service runs says by it how its users came in.
    private const string Seats = DocumentRules.SeatsKey;

    private static readonly string[] Keys = ["id", "password", "auth"];

    /// <summary>Whether a user's <see cref="LinkSettings"/> may turn Vision on.</summary>
    public bool AllowsVision { get; init; }

    /// <summary>The inbound's cipher if that is one of Shadowsocks 2022; otherwise empty.</summary>
    public string Cipher2022 { get; init; } = "";

    /// <summary>The field of a client that has the credential for a protocol, whose name is in lower case.</summary>
    public static string KeyOf(string protocol) => protocol switch
    {
        "vless" or "vmess" => "id",
        "hysteria" => "auth",
        _ => "password",
    };

    /// <summary>The group that one of an inbound's clients stands for; <c>null</c> for a client of the operator's own.</summary>
    public static string? GroupOf(JsonObject client) =>
        Keys.Select(client.Text).OfType<string>().SelectMany(Placeholders.In).Select(Placeholders.GroupIn).FirstOrDefault(group => group is not null);

    /// <summary>Sets the clients of a configuration apart that stand for users.</summary>
    public static void SetApart(JsonObject root)
    {
        int number = 0;
        foreach (Inbound inbound in root.Inbounds)
        {
            number++;
            if (inbound.Seats.ToArray() is { Length: > 0 } seats)
            {
                Array.ForEach(seats, seat => inbound.Settings.Items("clients").Remove(seat));
                inbound.Settings[Seats] = new JsonArray([.. seats]);
                if (inbound.Tag.Length == 0)
                {
                    inbound.Json["tag"] = $"nexaloak-users-{number}";
                }
            }
        }
    }

    /// <summary>Whether the text of an engine's config has a seat.</summary>
    public static bool AnyIn(string configuration) => configuration.Contains($"\"{Seats}\"", StringComparison.Ordinal);

    /// <summary>What <see cref="SetApart"/> has set apart.</summary>
    public static IReadOnlyList<UserSeat> In(JsonObject root) =>
    [
        .. from inbound in root.Inbounds
           from client in inbound.Settings.Objects(Seats)
           select new UserSeat(
               inbound.Tag, inbound.Protocol, GroupOf(client) ?? "",
               Keys.First(key => client.Text(key)?.Contains("${", StringComparison.Ordinal) == true), client)
           {
               AllowsVision = inbound.AllowsVision,
               Cipher2022 = Shadowsocks2022.CipherOf(inbound),
           },
    ];

    /// <summary>What the engine gets as a user's <see cref="Key"/>.</summary>
    public string CredentialOf(ServedUser user) => Cipher2022.Length == 0
        ? user.CredentialFor(Protocol)
        : Shadowsocks2022.KeyOf(user.CredentialFor(ProtocolCredentials.Shadowsocks2022), Cipher2022);

    /// <summary>The template with a user's own flow or cipher.</summary>
    public UserSeat With(LinkSettings settings)
    {
        return Protocol switch
        {
            "vless" when settings.Flow.Length > 0 => Set("flow", settings.FlowFor(Client.Text("flow") ?? "", AllowsVision)),
            "shadowsocks" when settings.Cipher.Length > 0 && Cipher2022.Length == 0 => Set("method", settings.Cipher),
            _ => this,
        };

        UserSeat Set(string key, string value)
        {
            var client = (JsonObject)Client.DeepClone();
            client[key] = value;
            return this with { Client = client };
        }
    }

    /// <summary>How a user's client is written: what stands before the UUID, and between that and the name that the engine knows.</summary>
    public (string Before, string Between) Write()
    {
        var others = (JsonObject)Client.DeepClone();
        others.Remove(Key);
        others.Remove("email");
        string rest = others.ToJsonString()[1..^1];
        return ($"{{{(rest.Length > 0 ? $"{rest}," : "")}\"{Key}\":\"", "\",\"email\":\"");
    }
}
