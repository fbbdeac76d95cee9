using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary><c>nexaloak users devices</c>: the devices that hold a user's slots, and whether hardware IDs count.</summary>
internal static class DevicesCommand
{
    private const string KeepsLinks =
        "The removed device keeps its links, and takes a free slot at its next update. To lock it out, run "
        + "'nexaloak users rotate-links NAME --grace-days 0'.";

    public static Command Build(Argument<string> name)
    {
        var id = new Argument<string>("DEVICE") { Description = $"The device's ID in the list, or {DeviceOperations.All}." };
        Command list = Verbs
            .Create("list", "List the devices that have downloaded a user's subscription.", name)
            .Calls(() => DeviceOperations.List, arguments => new NameRequest(arguments.GetRequiredValue(name)), Describe)
            .WithExamples("nexaloak users devices list alice");
        Command remove = Verbs
            .Create("remove", "Free a device's slot, so that another device can take it.", name, id)
            .Calls(
                () => DeviceOperations.Remove,
                arguments => new RemoveDeviceRequest(arguments.GetRequiredValue(name), arguments.GetRequiredValue(id)),
                devices => $"{Describe(devices)}\n{KeepsLinks}"
            )
            .WithExamples("nexaloak users devices remove alice 3fa85f64");
        return new Command("devices", "List or free a user's devices, or choose whether hardware IDs count.")
            .With(list, remove, BuildMode())
            .WithExamples("nexaloak users devices list alice");
    }

    private static Command BuildMode()
    {
        Argument<string?> mode = new Argument<string?>("MODE")
        {
            Description = "off ignores them, count limits the apps that send one, and require also refuses the others.",
            Arity = ArgumentArity.ZeroOrOne,
        }.AcceptOnlyFromAmong("off", "count", "require");
        Command command = Verbs.Create("mode", "Show or set whether hardware IDs count toward device limits.", mode);
        command.SetAction(
            (arguments, cancellation) =>
                LocalNode.AskAsync(arguments, async node =>
                    node.Render(
                        DeviceOperations.GetPolicy,
                        arguments.GetValue(mode) is { } chosen
                            ? await node.CallAsync(DeviceOperations.SetPolicy, new DevicePolicy(chosen), cancellation)
                            : await node.CallAsync(DeviceOperations.GetPolicy, new EmptyRequest(), cancellation),
                        Describe
                    )
                )
        );
        return command.WithExamples("nexaloak users devices mode count");
    }

    private static string Describe(DevicePolicy policy) =>
        policy.HardwareIds switch
        {
            "off" => "off: hardware IDs are ignored, and device limits count only networks.",
            "count" => "count: hardware IDs count toward device limits. Apps that send none are served, and limited only by network.",
            _ => $"{policy.HardwareIds}: a user with a device limit needs an app that sends a hardware ID. Other apps lose their servers.",
        };

    private static string Describe(UserDevicesResponse user)
    {
        string table = TextTable.Of([
            ["device", "last update", "app", "model"],
            .. from device in user.Devices
            select (string[])
                [
                    device.Id,
                    UserText.Moment(device.LastFetchAt) + (device.Admitted ? "" : ", over the limit"),
                    device.App ?? "unknown",
                    device.Model ?? "unknown",
                ],
        ]);
        string?[] lines =
        [
            user.MaxDevices is null ? $"{user.Name} has no device limit, so no devices are stored. Set one with 'users edit --devices N'."
            : user.MaxDevices > HardwareIds.MaxSlots ? $"Devices are stored only for limits of up to {HardwareIds.MaxSlots}."
            : !user.CountsHardwareIds ? "Hardware IDs are ignored. To count them, run 'nexaloak users devices mode count'."
            : $"{user.Name}: {user.Devices.Count} of {user.MaxDevices} devices. Apps that send no hardware ID are not listed.",
            user.Devices.Count > 0 ? table : null,
            user.LastRefusedAt is null ? null : $"A further device was refused at {UserText.Moment(user.LastRefusedAt)}.",
        ];
        return string.Join('\n', lines.OfType<string>()) + UserText.WarnOfDevices(user.Warnings.Count > 0 ? user.Warnings : null);
    }
}
