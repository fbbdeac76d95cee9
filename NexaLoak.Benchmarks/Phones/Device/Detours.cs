using System.Diagnostics;
using System.Net;
using NexaLoak.Orchestrator.Demo;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>Whether an app finds its way back: from a reserve, and from a location that is down.</summary>
internal static class Detours
{
    private const int LargePageBytes = 100_000;

    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>Ends a block once the app has got past it, and returns the seconds until a page uses a TCP port again.</summary>
    /// <param name="options">The phone.</param>
    /// <param name="block">The block that ends.</param>
    /// <param name="lasting">A block that stays; <c>null</c> for none. Without one, only port 443 counts.</param>
    public static async Task<double> ReturnAsync(PhoneOptions options, Block block, Block? lasting = null)
    {
        await using Phone phone = await Phone.StartAsync(options);
        if (double.IsInfinity(await Block.SecondsToSurviveAsync(phone, 2 * Pace, block)))
        {
            throw new DemoException($"{options.App} has not got past a block of {block.Title}.");
        }

        (bool isBack, var clock) = (false, Stopwatch.StartNew());
        int first = phone.Line.Firewall.FlowCount;
        phone.Line.Firewall.DropOnly(flow =>
        {
            if (
                flow is { IsTcp: true, ReceivedBytes: > LargePageBytes }
                && flow.Number >= first
                && (lasting is not null || flow.Remote.Port == 443)
            )
            {
                Volatile.Write(ref isBack, true);
            }

            return lasting?.Matches(flow, IPAddress.None) is true;
        });
        using var timer = new PeriodicTimer(Pace);
        while (!Volatile.Read(ref isBack) && clock.Elapsed < Limit && await timer.WaitForNextTickAsync())
        {
            await phone.RequestLargePageAsync(seconds: 10);
        }

        return isBack ? clock.Elapsed.TotalSeconds : double.PositiveInfinity;
    }

    /// <summary>Blocks the server of a chosen location, and returns the seconds until the subscription opens through the tunnel.</summary>
    public static async Task<double> UpdateAsync(PhoneOptions options)
    {
        await using Phone phone = await Phone.StartAsync(options with { Location = "Germany" });
        var server = IPAddress.Parse(await phone.LoadPageAsync());
        phone.Line.Firewall.Drop(flow => Block.Address.Matches(flow, server));
        double seconds = await Browsing.SecondsOfflineAsync(_ => phone.FetchAsync(), Pace, Limit);
        return (await phone.RequestPageAsync(seconds: 10)).IsSuccess
            ? throw new DemoException($"{options.App} has left the chosen location.")
            : seconds;
    }
}
