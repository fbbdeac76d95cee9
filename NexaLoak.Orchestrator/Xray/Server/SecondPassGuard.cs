using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// For V2Ray, which judges names in its routing and looks them up again to connect. Here the outbound looks a name up and hands the address on, through a socket that
/// only this machine sees, to an inbound of the same process: the routing judges that address, and the outbound behind it connects to it. A name that could not be
/// looked up arrives as a name, and goes nowhere.
/// </summary>
/// <param name="site">Tells the sockets of several services on one machine apart.</param>
internal sealed class SecondPassGuard(string site) : IExitGuard
{
    // Both ends are in one process; who else connects on this machine gets no more than the machine itself has.
    private const string User = "6e657861-6c6f-416b-8000-000000000000";

    /// <inheritdoc/>
    public void Guard(JsonObject exit, string open, int number, GuardedConfiguration configuration)
    {
        (string hand, string judge, string socket) = ($"nexaloak-hand-{number}", $"nexaloak-judge-{number}", $"@nexaloak-{site}-{number}");
        var copy = (JsonObject)exit.DeepClone();
        copy["tag"] = open;
        configuration.Outbounds.Add(copy);
        LookUp(exit);
        exit["proxySettings"] = new JsonObject { ["tag"] = hand };

        configuration.Outbounds.Add(HandOn(hand, socket));
        configuration.Inbounds.Add(new JsonObject
        {
            ["tag"] = judge,
            ["listen"] = socket,
            ["protocol"] = "vless",
            ["settings"] = new JsonObject { ["clients"] = new JsonArray(new JsonObject { ["id"] = User }), ["decryption"] = "none" },
        });
        JsonObject names = GuardedConfiguration.Rule([judge], GuardedConfiguration.Blocked);
        names["domain"] = new JsonArray("regexp:.");
        configuration.Rules.AddRange([.. configuration.BlockInside([judge]), names, GuardedConfiguration.Rule([judge], open)]);
    }

    // There is one try for one address, so it is of the family that every server has, unless the operator says otherwise. V2Ray 4 and early versions of 5 read the
    // strategy among the settings, later ones beside them.
    private static void LookUp(JsonObject exit)
    {
        JsonObject settings = exit.Part("settings");
        string strategy = settings.Text("domainStrategy") ?? exit.Text("domainStrategy") ?? "";
        bool is6 = strategy.EndsWith('6') || exit.Text("sendThrough")?.Contains(':', StringComparison.Ordinal) == true;
        string family = is6 ? "UseIPv6" : "UseIPv4";
        (settings["domainStrategy"], exit["domainStrategy"]) = (family, family);
        exit.Remove("sendThrough");
        exit.Remove("streamSettings");
        exit.Remove("mux");
    }

    // V2Ray wants an address, which has no meaning on this way.
    private static JsonObject HandOn(string tag, string socket) => new()
    {
        ["tag"] = tag,
        ["protocol"] = "vless",
        ["settings"] = new JsonObject
        {
            ["vnext"] = new JsonArray(new JsonObject
            {
                ["address"] = "127.0.0.1",
                ["port"] = 1,
                ["users"] = new JsonArray(new JsonObject { ["id"] = User, ["encryption"] = "none" }),
            }),
        },
        ["streamSettings"] = new JsonObject { ["network"] = "domainsocket", ["dsSettings"] = new JsonObject { ["path"] = socket } },
    };
}
