using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record DevicePolicy(
    [property: OneOf("off", "count", "require")]
    [property: Description("Whether hardware IDs count toward device limits. With require, an app that sends none is refused.")]
        string HardwareIds
);

internal sealed record RemoveDeviceRequest(string Name, [property: Description("The device's id, or all.")] string Id);

internal sealed record UserDevicesResponse(
    string Name,
    uint? MaxDevices,
    [property: Description("Whether hardware IDs count for this user.")] bool CountsHardwareIds,
    [property: Description("The devices that sent a hardware ID in the last seven days, the oldest first.")]
        IReadOnlyList<UserDevice> Devices,
    [property: Description("When a further device was last refused, to ten minutes. Removing a device clears it.")]
        DateTimeOffset? LastRefusedAt,
    [property: Description("Where the user's limit cannot hold.")] IReadOnlyList<Message> Warnings
);

internal sealed record UserDevice(
    [property: Description("The beginning of a salted hash of the hardware ID.")] string Id,
    [property: Description("The model and the system, as the app names them.")] string? Model,
    string? App,
    DateTimeOffset CreatedAt,
    [property: Description("When it last downloaded the subscription, to ten minutes.")] DateTimeOffset LastFetchAt,
    [property: Description("False if it is over a limit that was lowered.")] bool Admitted
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(DevicePolicy))]
[JsonSerializable(typeof(RemoveDeviceRequest))]
[JsonSerializable(typeof(UserDevicesResponse))]
internal sealed partial class DevicesJson : JsonSerializerContext;
