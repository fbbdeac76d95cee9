using NexaLoak.Benchmarks.Phones.Device;

namespace NexaLoak.Benchmarks.Phones;

/// <summary>The rows for <see cref="Detours"/>.</summary>
internal static class DetourTrials
{
    private static readonly TimeSpan Starts = TimeSpan.FromSeconds(45);

    public static async Task RunAsync(PhoneTable table)
    {
        table.Print("return from Hysteria2 to port 443, s", "0", await WithProfilesAsync(phone => Detours.ReturnAsync(phone, Block.Tcp)));
        table.Print("update while the chosen location is down, s", "0", await WithProfilesAsync(Detours.UpdateAsync));

        Task<double[]> WithProfilesAsync(Func<PhoneOptions, Task<double>> measure) =>
            table.OverlappedAsync(Starts, (phone, _) => phone.App == App.VisionLink ? Task.FromResult(double.NaN) : measure(phone));
    }
}
