using System.Diagnostics;
using System.Net;
using NexaLoak.Tests.Acceptance;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>A node of a released version and one of today forward traced commands to each other over gRPC.</summary>
[NonParallelizable]
[Long]
internal sealed class MixedTraceTests
{
    [TestCase(ReleasedVersions.Last)]
    [TestCase("38d953e")]
    public Task Commands_are_applied_and_answered_in_both_directions(string version) => RunAsync(version, answers: true, traces: true);

    [Test]
    [FaultCampaign]
    public Task Commands_are_applied_and_answered_in_both_directions_with_the_fourth_release() =>
        RunAsync("a53b0f0", answers: true, traces: true);

    [Test]
    [FaultCampaign]
    public Task Commands_are_applied_and_answered_in_both_directions_with_the_third_release() =>
        RunAsync("e240c47", answers: true, traces: true);

    [Test]
    [FaultCampaign]
    public Task Commands_are_applied_and_answered_in_both_directions_with_the_second_release() => RunAsync("a0c6518", answers: true);

    /// <summary>That version applies a forwarded command, and has no answer to one.</summary>
    [Test]
    [FaultCampaign]
    public Task Commands_are_applied_in_both_directions_with_the_first_release() => RunAsync("0893640", answers: false);

    private static async Task RunAsync(string version, bool answers, bool traces = false)
    {
        string directory = await ReleasedProgram.BuildAsync(version);
        Type type = LibraryNode.On(directory);
        Assert.That(type.GetProperty(nameof(LibraryNode.CoreAssembly))!.GetValue(null), Does.StartWith(directory));

        IPEndPoint[] peers = [LoopbackPort.Reserve(), LoopbackPort.Reserve()];
        await using var today = new LibraryNode(1, peers, LoopbackPort.Reserve());
        await using var released = (IAsyncDisposable)Activator.CreateInstance(type, 2, peers, LoopbackPort.Reserve())!;
        T Released<T>(string member, params object[] arguments) => (T)type.GetMethod(member)!.Invoke(released, arguments)!;
        bool ReleasedLeads() => Released<bool>($"get_{nameof(LibraryNode.Leads)}");
        bool BothHave(string command) => today.Has(command) && Released<bool>(nameof(LibraryNode.Has), command);

        await Task.WhenAll(today.StartAsync(), Released<Task>(nameof(LibraryNode.StartAsync)));
        using var spans = new SpanRecorder();
        using Activity request = spans.StartRequest("vendor=1");

        // An election may fail any call, so each direction repeats until one command has gone to the wanted leader.
        int round = 0;
        await Eventually.HoldsAsync(
            async () =>
            {
                if (!ReleasedLeads())
                {
                    await SucceedsAsync(today.TransferAsync(2));
                    return false;
                }

                string command = $"to released {round++}";
                return await SucceedsAsync(today.ForwardAsync(command)) == answers && BothHave(command) && ReleasedLeads();
            },
            "the released leader applies a traced command"
        );
        Assert.That(spans.Ended(SpanRecorder.Caller), Is.Not.Empty);

        await Eventually.HoldsAsync(
            async () =>
            {
                if (!today.Leads)
                {
                    await SucceedsAsync(Released<Task>(nameof(LibraryNode.TransferAsync), 1));
                    return false;
                }

                bool isSent = answers
                    ? await SucceedsAsync(Released<Task>(nameof(LibraryNode.ForwardAsync), "to today"))
                    : Released<bool>(nameof(LibraryNode.TryForward), "to today");
                return isSent && BothHave("to today") && today.Leads;
            },
            "today's leader applies a command of the released node"
        );

        // A leader records a span only if both versions pass the trace context on.
        Assert.That(spans.Ended(SpanRecorder.Leader), traces ? Is.Not.Empty : Is.Empty);
    }

    private static async Task<bool> SucceedsAsync(Task call)
    {
        await Task.WhenAny(call);
        await TestContext.Out.WriteLineAsync(call.Exception?.InnerException?.Message ?? "done");
        return call.IsCompletedSuccessfully;
    }
}
