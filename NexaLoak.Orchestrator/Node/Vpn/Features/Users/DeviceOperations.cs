using System.Globalization;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>The API for users' devices and their hardware IDs.</summary>
internal static class DeviceOperations
{
    /// <summary>Stands for every device of a user.</summary>
    public const string All = "all";

    private static readonly DevicesJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<NameRequest, UserDevicesResponse> List = new(
        Json,
        "listUserDevices",
        "GET /users/{name}/devices",
        Scopes.Users,
        "List a user's devices by hardware ID.",
        (request, context) => Describe(UserLookup.Get(context.Fleet.Users, request.Name), context)
    );

    public static readonly ApiOperation<RemoveDeviceRequest, UserDevicesResponse> Remove = new(
        Json,
        "removeUserDevice",
        "DELETE /users/{name}/devices/{id}",
        Scopes.Users,
        "Free a device's slot. The device keeps the links that it has.",
        RemoveAsync
    )
    {
        Recover = (request, context) => Describe(UserLookup.Get(context.Fleet.Users, request.Name), context),
    };

    public static readonly ApiOperation<EmptyRequest, DevicePolicy> GetPolicy = new(
        Json,
        "getDevicePolicy",
        "GET /device-policy",
        Scopes.Read,
        "Show whether hardware IDs count toward device limits.",
        (_, context) => PolicyOf(context.Fleet)
    );

    public static readonly ApiOperation<DevicePolicy, DevicePolicy> SetPolicy = new(
        Json,
        "setDevicePolicy",
        "PUT /device-policy",
        Scopes.Operate,
        "Ignore, count or require hardware IDs.",
        SetPolicyAsync
    );

    /// <summary>Adds the routes.</summary>
    public static void MapDevices(this IEndpointRouteBuilder routes) => routes.MapOperations(List, Remove, GetPolicy, SetPolicy);

    private static DevicePolicy PolicyOf(FleetData fleet) => new(fleet.HardwareIdMode.ToString().ToLowerInvariant());

    private static string IdOf(HardwareIdRecord device) => (device.Hash >> 32).ToString("x8", CultureInfo.InvariantCulture);

    private static async Task<DevicePolicy> SetPolicyAsync(DevicePolicy request, RequestContext context)
    {
        var change = new SetHardwareIdMode { Mode = Enum.Parse<HardwareIdMode>(request.HardwareIds, ignoreCase: true) };
        await context.SendAsync(new Command { SetHardwareIdMode = change });
        return PolicyOf(context.Fleet);
    }

    private static async Task<UserDevicesResponse> RemoveAsync(RemoveDeviceRequest request, RequestContext context)
    {
        FleetData fleet = await context.Get<FleetUpdates>().ReadAsync(context.Cancellation);
        FleetUser user = UserLookup.Get(fleet.Users, request.Name);
        string id = request.Id.Trim().ToLowerInvariant();
        var remove = new RemoveHardwareIds { User = user.Number };
        if (id != All)
        {
            remove.Hash = HardwareIds.Of(fleet, user, context.NowUnixMs).Devices.FirstOrDefault(device => IdOf(device) == id)?.Hash
                ?? throw OperatorException.NotFound(
                    Message.Of("no_device", $"{user.Name:name} has no device {RequestBinder.Quote(id):id}. List the user's devices again.")
                );
        }

        await context.SendAsync(new Command { RemoveHardwareIds = remove });
        return Describe(user, context);
    }

    private static UserDevicesResponse Describe(FleetUser user, RequestContext context)
    {
        FleetData fleet = context.Fleet;
        HardwareIdsRecord slots = HardwareIds.Of(fleet, user, context.NowUnixMs);
        IEnumerable<UserDevice> devices = slots.Devices.Select(
            (device, index) =>
                new UserDevice(
                    IdOf(device),
                    device.Model.NullIfEmpty(),
                    device.App.NullIfEmpty(),
                    Timestamp.Of(device.AddedUnixMs),
                    Timestamp.Of(device.SeenUnixMs),
                    Admitted: index < user.Devices
                )
        );
        return new UserDevicesResponse(
            user.Name,
            user.Devices == 0 ? null : user.Devices,
            HardwareIds.CountFor(fleet, user),
            [.. devices],
            Timestamp.OrNull(slots.RefusedUnixMs),
            context.Get<DeviceLimitGaps>().For(user.Devices, fleet) ?? []
        );
    }
}
