using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Makes Hysteria2 answer at an additional address, such as a spare one. With a mask, Xray lets the kernel choose the source of its
/// replies, which is the machine's first address unless the socket is bound to another.
/// </summary>
internal static partial class SecondaryAddress
{
    // It tells the node's binding from one that the operator wrote. The engine ignores unknown keys.
    private const string Mark = "nexaloakBound";

    /// <summary>Binds the masked Hysteria2 inbounds that would listen on all addresses.</summary>
    public static void Bind(JsonObject root, string address)
    {
        foreach (Inbound inbound in root.Inbounds.Where(inbound => HysteriaInbounds.IsForUsers(inbound.Json)))
        {
            if (inbound.Listener.IsAny && inbound.Stream.Section("finalmask")["udp"] is JsonArray { Count: > 0 })
            {
                inbound.Json.Remove("listen");
                inbound.Json[Mark] = true;
                inbound.Json["listen"] = address;
            }
        }
    }

    /// <summary>Whether <see cref="Bind"/> has given a config an address that the machine lacks now, so the engine cannot start.</summary>
    public static bool IsLost(string config, IReadOnlyList<IPAddress> machine) =>
        Binding().Match(config) is { Success: true } binding && !machine.Contains(IPAddress.Parse(binding.Groups[1].ValueSpan));

    /// <summary>Undoes <see cref="Bind"/> in the text of a config.</summary>
    public static string Unbind(string config) => Binding().Replace(config, "");

    [GeneratedRegex(@$",\s*""{Mark}"":\s*true,\s*""listen"":\s*""([0-9.]+)""")]
    private static partial Regex Binding();
}
