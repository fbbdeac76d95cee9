using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Vpn.Presets;

/// <summary>Adds the <see cref="PresetReserves"/> to any VPN config.</summary>
internal static class AddedReserves
{
    /// <summary>Whether a config has them.</summary>
    public static bool AreIn(JsonObject root) => Inbounds(root).Any(IsRealityReserve);

    /// <summary>Whether an inbound is the one of them with REALITY.</summary>
    public static bool IsRealityReserve(JsonObject inbound) =>
        inbound.Text("tag")?.Split('-')[0] == "reserve"
        && FleetOptions.IsReserve(inbound)
        && SecurityReader.SecurityOf(inbound) == "reality";

    /// <summary>Changes a config in place.</summary>
    /// <exception cref="OperatorException">Their port is taken.</exception>
    public static void AddTo(JsonObject root, int port, int vpnPort)
    {
        string preset = PresetTemplates.Reality([], RealityOptions.From([]) with { HasReserves = true }, vpnPort);
        JsonObject[] reserves = [.. Inbounds(JsonNode.Parse(preset)!.AsObject()).Where(FleetOptions.IsReserve)];
        RequireFree(root, port, vpnPort);

        // They admit the users who have access now, and no others.
        string[] groups = [.. Inbounds(root).SelectMany(InboundParser.SeatsOf).Select(seat => UserSeat.GroupOf(seat)!).Distinct()];
        string[] users = groups.Length == 0 || groups.Contains("") ? ["${user}"] : [.. groups.Select(group => $"${{user:{group}}}")];
        foreach (JsonObject reserve in reserves)
        {
            while (Inbounds(root).Any(inbound => inbound.Text("tag") == reserve.Text("tag")))
            {
                reserve["tag"] = $"{reserve["tag"]}-2";
            }

            string seat = InboundParser.SeatsOf(reserve).Single().ToJsonString();
            reserve.Part("settings")["clients"] = new JsonArray([
                .. users.Select(user => JsonNode.Parse(seat.Replace("${user}", user, StringComparison.Ordinal))),
            ]);
            root.Items("inbounds").Add(reserve.With("port", reserve["port"] is null ? null : port).DeepClone());
        }
    }

    /// <summary>Changes their port in a config that has them, and returns that config.</summary>
    /// <exception cref="OperatorException">The port is taken.</exception>
    public static JsonObject Move(JsonObject root, int port, int vpnPort)
    {
        string current = $"{Inbounds(root).First(IsRealityReserve)["port"]}";
        if (current != $"{port}")
        {
            RequireFree(root, port, vpnPort);
            foreach (JsonObject reserve in Inbounds(root).Where(one => FleetOptions.IsReserve(one) && one["port"]?.ToString() == current))
            {
                reserve["port"] = port;
            }
        }

        return root;
    }

    /// <summary>Whether routing rules name users' inbounds, and so would not apply to the reserves.</summary>
    public static bool MissRules(JsonObject root) =>
        ((root["routing"] as JsonObject)?["rules"] as JsonArray ?? [])
            .OfType<JsonObject>()
            .SelectMany(rule => rule.List("inboundTag") ?? [])
            .Any(tag => Inbounds(root).Any(inbound => inbound.Text("tag") == tag && InboundParser.SeatsOf(inbound).Any()));

    private static void RequireFree(JsonObject root, int port, int vpnPort)
    {
        if (!FleetRules.IsPort((uint)port) || port == vpnPort || IsTaken(root, port))
        {
            throw OperatorException.Invalid($"Port {port} is invalid, or in use by the VPN config. Choose another for the reserves.");
        }
    }

    private static bool IsTaken(JsonObject root, int port) =>
        InboundPorts.In(root)(port)
        || InboundPorts.In(root, "udp")(port)
        || SiteOptions.PortIn(root) == port
        || Inbounds(root)
            .SelectMany(inbound => ClientPath.Of(inbound).Select(path => path.Behind(ClientPath.SharedBy(inbound))))
            .Any(path => path.Address is null && path.Port == port);

    private static IEnumerable<JsonObject> Inbounds(JsonObject root) => root.Items("inbounds").OfType<JsonObject>();
}
