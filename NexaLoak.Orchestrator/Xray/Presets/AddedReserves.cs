using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Presets;

/// <summary>Adds the <see cref="PresetReserves"/> to any VPN config.</summary>
internal static class AddedReserves
{
    /// <summary>Whether a config has them.</summary>
    public static bool AreIn(JsonObject root) => root.Inbounds.Any(IsRealityReserve);

    /// <summary>Whether an inbound is the one of them with REALITY.</summary>
    public static bool IsRealityReserve(Inbound inbound) =>
        inbound.Tag.Split('-')[0] == "reserve" && inbound is { IsReserve: true, Security: "reality" };

    /// <summary>Changes a config in place.</summary>
    /// <exception cref="OperatorException">Their port is taken.</exception>
    public static void AddTo(JsonObject root, RealityOptions options, int port, int vpnPort)
    {
        string preset = PresetTemplates.Reality([], options with { HasReserves = true }, vpnPort);
        Inbound[] reserves = [.. JsonNode.Parse(preset)!.AsObject().Inbounds.Where(inbound => inbound.IsReserve)];
        RequireFree(root, port, vpnPort);

        // They admit the users who have access now, and no others.
        string[] groups = [.. root.Inbounds.SelectMany(inbound => inbound.Seats).Select(seat => UserSeat.GroupOf(seat)!).Distinct()];
        string[] users = groups.Length == 0 || groups.Contains("") ? ["${user}"] : [.. groups.Select(group => $"${{user:{group}}}")];
        foreach (Inbound reserve in reserves)
        {
            while (root.Inbounds.Any(inbound => inbound.Tag == reserve.Tag))
            {
                reserve.Json["tag"] = $"{reserve.Tag}-2";
            }

            string seat = reserve.Seats.Single().ToJsonString();
            reserve.Settings["clients"] = new JsonArray([
                .. users.Select(user => JsonNode.Parse(seat.Replace("${user}", user, StringComparison.Ordinal))),
            ]);
            root.AddInbound(reserve.Json.With("port", reserve.Listener.IsSocket ? null : port).DeepClone());
        }
    }

    /// <summary>Changes their port in a config that has them, and returns that config.</summary>
    /// <exception cref="OperatorException">The port is taken.</exception>
    public static JsonObject Move(JsonObject root, int port, int vpnPort)
    {
        Inbound current = root.Inbounds.First(IsRealityReserve);
        if (current.FixedPort != port)
        {
            RequireFree(root, port, vpnPort);
            foreach (
                Inbound reserve in root
                    .Inbounds.Where(one => one == current || (one.IsReserve && one.HasPort(current.FixedPort ?? 0)))
                    .ToArray()
            )
            {
                reserve.Json["port"] = port;
            }
        }

        return root;
    }

    /// <summary>Whether routing rules name users' inbounds, and so would not apply to the reserves.</summary>
    public static bool MissRules(JsonObject root) =>
        root
            .RoutingRules.SelectMany(rule => rule.List("inboundTag") ?? [])
            .Any(tag => root.Inbounds.Any(inbound => inbound.Tag == tag && inbound.Seats.Any()));

    private static void RequireFree(JsonObject root, int port, int vpnPort)
    {
        if (!FleetRules.IsPort((uint)port) || port == vpnPort || IsTaken(root, port))
        {
            throw OperatorException.Invalid($"Port {port} is invalid, or in use by the VPN config. Choose another for the reserves.");
        }
    }

    private static bool IsTaken(JsonObject root, int port) =>
        root.Inbounds.Any(inbound => inbound.HasPort(port))
        || SiteOptions.PortIn(root) == port
        || root.Inbounds.SelectMany(inbound => ClientPath.Of(inbound).Select(path => path.Behind(ClientPath.SharedBy(inbound))))
            .Any(path => path.Address is null && path.Port == port);
}
