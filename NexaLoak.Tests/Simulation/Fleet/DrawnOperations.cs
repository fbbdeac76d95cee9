using System.Buffers.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Features.Membership.Locations;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The API operations that the simulated operator calls. <see cref="ExemptOperations"/> lists all other writes.</summary>
internal static class DrawnOperations
{
    private static readonly string[] RealityKeys =
    [
        .. "abc".Select(fill => Base64Url.EncodeToString([.. Enumerable.Repeat((byte)fill, 32)])),
    ];

    /// <summary>A request is null if the operator would not send it now. Repeated rows are drawn more often.</summary>
    private static readonly (ApiOperation Operation, Func<FleetData, OperatorInput, JsonObject?> Request)[] Table =
    [
        (VpnOperations.SetTemplate, EditTemplate),
        (VpnOperations.SetTemplate, EditTemplate),
        (VpnOperations.SetTemplate, EditTemplate),
        (VpnOperations.RollBack, (_, _) => []),
        (PresetOperations.Apply, (_, input) => new() { ["name"] = input.Type("reality", "tls") }),
        (PresetOperations.Apply, (_, input) => new() { ["name"] = "reality", ["target"] = input.Type("own", "www.example.net") }),
        (RealityKeyOperations.Import, (_, input) => new() { ["privateKey"] = input.Type(RealityKeys) }),
        (RealityKeyOperations.Rotate, (_, _) => []),
        (VpnRolloutOperations.Force, (fleet, _) => HasBrokenCandidate(fleet) ? null : []),
        (VpnRolloutOperations.Cancel, (_, _) => []),
        (UserOperations.Update, (fleet, input) => new() { ["name"] = TypeUser(fleet, input), ["groups"] = TypeGroups(input) }),
        (UserOperations.Bulk, EditGroups),
        (DnsOperations.SetName, (_, input) => new() { ["name"] = input.Type(World.Domains), ["primary"] = true }),
        (DnsOperations.SetName, (_, input) => new() { ["name"] = input.Type(World.Domains), ["primary"] = input.Choose(true, false) }),
        (DnsOperations.Retire, (fleet, input) => new() { ["name"] = input.Type([.. fleet.Names.Served]) }),
        (SecretOperations.Set, SetCertificate),
        (SecretOperations.Delete, (_, input) => new() { ["name"] = input.Type(SecretNames.DomainTls, SecretNames.Acme) }),
        (LeavingOperations.Drain, NameServer),
        (LeavingOperations.Undrain, NameServer),
        (RelayOperations.EnableServer, NameRelay),
        (RelayOperations.DisableServer, NameRelay),
        (LocationOperations.Update, EditServer),
        (PathOperations.Add, (_, input) =>
            new() { ["serverName"] = input.Type("www.example.net"), ["reserve"] = input.Choose(true, false) }
        ),
        (PathOperations.Add, (_, input) => new() { ["fingerprint"] = input.Type("safari") }),
        (PathOperations.Remove, RemovePath),
        (PathOperations.AddReserves, (_, _) => []),
    ];

    public static IEnumerable<ApiOperation> All => Table.Select(row => row.Operation).Distinct();

    public static string FirstRealityKey => RealityKeys[0];

    public static (ApiOperation Operation, JsonObject? Request) Draw(FleetData fleet, OperatorInput input)
    {
        (ApiOperation operation, Func<FleetData, OperatorInput, JsonObject?> request) = input.Pick(Table);
        return (operation, request(fleet, input));
    }

    /// <summary>Forcing a config past its checks stops every server, as the operator has asked.</summary>
    public static bool HasBrokenCandidate(FleetData fleet) =>
        VpnTemplates.IsBroken(fleet.VpnRollout.Document?.Text)
        || VpnTemplates.IsBroken(fleet.VpnRollout.QueuedDocument?.Text)
        || EngineModel.IsBroken(fleet.VpnRollout.Engine)
        || EngineModel.IsBroken(fleet.Engine.Requested);

    private static JsonObject EditTemplate(FleetData fleet, OperatorInput input) =>
        new() { ["content"] = VpnTemplates.Edit(fleet.LatestDocument.Text, input) };

    // The operator reads the list of the stable config, while a later one may be rolled out.
    private static JsonObject? RemovePath(FleetData fleet, OperatorInput input) =>
        JsonNode.Parse(fleet.Vpn.Text is [_, ..] text ? text : "{}")!["inbounds"] is JsonArray and [JsonObject first, ..]
            ? new() { ["id"] = input.Type([.. ClientPath.Of(new Inbound(first)).Select(path => path.ToId())]) }
            : null;

    private static JsonObject EditGroups(FleetData fleet, OperatorInput input) =>
        new()
        {
            ["action"] = "edit",
            ["names"] = new JsonArray(TypeUser(fleet, input), TypeUser(fleet, input)),
            ["groups"] = TypeGroups(input),
        };

    private static JsonObject EditServer(FleetData fleet, OperatorInput input) =>
        new()
        {
            ["name"] = input.Type([.. fleet.Nodes.Keys]),
            ["title"] = input.Type("Frankfurt", "Игры", "  "),
            ["country"] = input.Type("de", "Finland", "  "),
        };

    private static JsonObject SetCertificate(FleetData fleet, OperatorInput input) =>
        new() { ["name"] = SecretNames.DomainTls, ["value"] = CertificateAuthority.IssueWithKey([input.Choose(World.Domains)]) };

    private static JsonObject NameServer(FleetData fleet, OperatorInput input) => new() { ["name"] = input.Type([.. fleet.Nodes.Keys]) };

    private static JsonObject NameRelay(FleetData fleet, OperatorInput input) => new() { ["server"] = input.Type([.. fleet.Nodes.Keys]) };

    private static string TypeUser(FleetData fleet, OperatorInput input) => input.Type([.. fleet.Users.Users.Keys.DefaultIfEmpty("user0")]);

    private static JsonArray TypeGroups(OperatorInput input) => new(input.Type(UserModel.Group, "trial"));
}
