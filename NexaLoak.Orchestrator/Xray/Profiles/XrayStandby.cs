using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Makes Xray probe a member only while all earlier ones fail, and give it up only after two failed rounds.</summary>
/// <remarks>
/// Xray probes every observed outbound in every round, and remembers only the last result. So it observes two loopbacks in place of each
/// member, and the router decides by the last round's results what becomes of their probes. The member works while either one passes.
/// <list type="bullet">
/// <item><c>now</c> fails without sending a packet if an earlier member's <c>now</c> has passed. Otherwise it probes the member.</item>
/// <item><c>grace</c> passes without sending a packet if the member's <c>now</c> has passed. At the start, and after <c>now</c> has
/// failed, it probes the member until it has failed too.</item>
/// </list>
/// The router can read a result only by sending a connection to a balancer, which passes it to the observed loopback. A probe is therefore
/// readdressed to a marker first, whose port tells that loopback whose probe it is.
/// </remarks>
internal static class XrayStandby
{
    private const string Gate = "gate";
    private const string Pass = "pass";
    private const string Fail = "fail";
    private const string Marker = "gate.invalid";
    private const int OwnProbePort = 1;
    private const int GracePorts = 100;

    private static readonly Uri Target = new(ProfilePlan.ProbeUrl);

    /// <summary>The oldest Xray that runs it. Earlier versions crash when they probe a loopback.</summary>
    public static Version MinVersion { get; } = new(26, 3, 23);

    /// <summary>The observatory's URL. Its port tells probes from an app's requests for the same site, and is replaced later.</summary>
    public static string ProbeUrl { get; } = $"http://{Target.Host}:{OwnProbePort}{Target.AbsolutePath}";

    /// <summary>Adds the loopbacks, which also carry the members' traffic, and returns their prefix for each member.</summary>
    /// <param name="routing">A config without rules.</param>
    /// <param name="members">The tags of the members' outbounds.</param>
    /// <param name="alwaysProbed">How many of the first members are instead probed in every round, and given up after one.</param>
    public static string[] Add(XrayRouting routing, string[] members, int alwaysProbed)
    {
        // Sniffing waits for the request. Go's HTTP client rejects a response that arrives before it.
        routing.AddLoopback(Gate, new JsonObject { ["enabled"] = true });
        routing.AddOutbound(Pass, "blackhole", new JsonObject { ["response"] = new JsonObject { ["type"] = "http" } });
        routing.AddOutbound(Fail, "blackhole");
        int[] numbers = [.. Enumerable.Range(1, members.Length)];
        foreach (int number in numbers)
        {
            string probe = routing.AddRedirect($"probe-{number:00}", $"{Target.Host}:{Target.Port}", members[number - 1]);
            AddCheck(routing, Now(number), number <= Math.Max(1, alwaysProbed) ? probe : AddGate(routing, number, probe));
            if (number > alwaysProbed)
            {
                AddCheck(routing, Grace(number), AddGrace(routing, number, probe));
            }
            else if (number == 1)
            {
                AddCheck(routing, Grace(number), probe);
            }
        }

        // The remaining markers have reached an earlier member that works.
        routing.AddRule([]).With("domain", [$"full:{Marker}"]).With("outboundTag", Fail);
        Array.ForEach(numbers, number => routing.AddRule([Now(number), Grace(number)]).With("outboundTag", members[number - 1]));
        return Array.ConvertAll(numbers, Prefix);
    }

    private static string Prefix(int number) => $"check-{number:00}";

    private static string Now(int number) => $"{Prefix(number)}-now";

    private static string Grace(int number) => $"{Prefix(number)}-grace";

    private static void AddCheck(XrayRouting routing, string tag, string probe) =>
        AddRule(routing, routing.AddLoopback(tag), Target.Host, OwnProbePort).With("outboundTag", probe);

    private static string AddGate(XrayRouting routing, int number, string probe) =>
        AddMarker(
            routing,
            number,
            routing.AddBalancer(Now(number), Enumerable.Range(1, number - 1).Select(Now), probe, takesUntested: true)
        );

    private static string AddGrace(XrayRouting routing, int number, string probe)
    {
        int port = GracePorts + number;
        string retry = routing.AddLoopback($"retry-{number:00}");
        AddRule(routing, Now(number), Marker, port).With("outboundTag", Pass);
        routing.AddRule([retry]).With("balancerTag", routing.AddBalancer(retry, [Grace(number)], Fail, takesUntested: true));
        AddRule(routing, Grace(number), Marker, port).With("outboundTag", probe);
        return AddMarker(
            routing,
            port,
            routing.AddBalancer(Grace(number), Enumerable.Range(1, number).Select(Now), retry, takesUntested: false)
        );
    }

    // Returns the outbound that marks a probe, and sends it to the balancer.
    private static string AddMarker(XrayRouting routing, int port, string balancer)
    {
        routing.AddRule([Gate]).With("port", $"{port}").With("balancerTag", balancer);
        return routing.AddRedirect($"mark-{port}", $"{Marker}:{port}", Gate);
    }

    private static JsonObject AddRule(XrayRouting routing, string inbound, string host, int port) =>
        routing.AddRule([inbound]).With("domain", [$"full:{host}"]).With("port", $"{port}");
}
