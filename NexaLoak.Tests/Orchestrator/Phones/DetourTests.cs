using NexaLoak.Benchmarks.Phones.Device;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>Apps leave a reserve when they can, and a chosen location is no dead end.</summary>
[Nightly]
internal sealed class DetourTests() : PhoneFixture(servers: 2)
{
    private const int PromisedSeconds = 120;

    [Test]
    public async Task Each_app_returns_from_a_reserve_and_updates_while_its_location_is_down()
    {
        (string Case, Task<double> Seconds)[] cases =
        [
            .. Apps.Select(PhoneWith)
                .SelectMany(phone =>
                    (IEnumerable<(string, Task<double>)>)
                        [
                            ($"{phone.App} from Hysteria2", Detours.ReturnAsync(phone, Block.Tcp)),
                            ($"{phone.App} from the TCP reserve", Detours.ReturnAsync(phone, Block.Port)),
                            ($"{phone.App} to the TCP reserve", Detours.ReturnAsync(phone, Block.Tcp, lasting: Block.Port)),
                            ($"{phone.App} updates", Detours.UpdateAsync(phone)),
                        ]
                ),
        ];

        double[] seconds = await Task.WhenAll(cases.Select(one => one.Seconds));

        string outcomes = string.Join('\n', cases.Zip(seconds, (one, taken) => $"{one.Case}: {taken:0} s"));
        await TestContext.Error.WriteLineAsync(outcomes);
        Assert.That(seconds, Has.All.AtMost(PromisedSeconds), outcomes);
    }
}
