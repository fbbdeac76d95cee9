using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Orchestrator.Providers.Clouds;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Shell;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Providers;

/// <summary>A malformed response with status 200 is a documented failure: never "no servers", "no records" or another exception.</summary>
public sealed class MalformedResponseTests
{
    /// <summary>The outcome of a call that has accepted all responses and sends another request, as a listening bot does.</summary>
    internal const string StillAsking = "still asking";

    // More than any client polls before it gives up.
    private const int MaxRequests = 100;

    // These read no response of an API.
    private static readonly Type[] NotApis = [typeof(IProviderToken), typeof(IServerShell), typeof(IServerShells)];

    private static readonly Dictionary<string, ProviderCall> Calls = ProviderCalls.All.ToDictionary(call => call.ToString());

    private ScriptedProvider _provider = null!;

    private static IEnumerable<string> Names => Calls.Keys;

    [OneTimeSetUp]
    public async Task StartAsync() => _provider = await ScriptedProvider.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _provider.DisposeAsync();

    [Test]
    public void Every_call_of_every_provider_client_is_covered()
    {
        IEnumerable<string> calls =
            from client in NodeTypes.All
            where client.IsClass && IsProvider(client)
            from contract in client.GetInterfaces().Except(NotApis)
            where IsProvider(contract)
            from method in contract.GetMethods()
            where method.Name.EndsWith("Async", StringComparison.Ordinal)
            select $"{client.Name}.{method.Name}";
        Assert.That(Names, Is.EquivalentTo(calls.Distinct()));

        static bool IsProvider(Type type) =>
            type.Namespace?.StartsWith("NexaLoak.Orchestrator.Providers", StringComparison.Ordinal) is true;
    }

    [TestCaseSource(nameof(Names))]
    [Long]
    public async Task A_malformed_response_is_a_failure_or_changes_nothing(string name)
    {
        ProviderCall call = Calls[name];
        Assert.That(await RunAsync(call, call.Responses), Is.EqualTo(call.Expected), "the valid responses");

        List<string> wrong = [];
        for (int i = 0; i < call.Responses.Length; i++)
        {
            // A provider that has broken down gives the same body from then on.
            foreach (string body in Corruptions.OfBody(call.Responses[i]))
            {
                string outcome = await RunAsync(call, call.Responses[..i], thereafter: body);
                if (outcome != ProviderCall.Failed && (call.ReadsBody || outcome != call.Expected))
                {
                    wrong.Add($"response {i} '{body}': '{outcome}'");
                }
            }

            // A client may not need the field, and then its result must be the same.
            foreach (string body in Corruptions.OfFields(call.Responses[i]))
            {
                string outcome = await RunAsync(call, [.. call.Responses[..i], body, .. call.Responses[(i + 1)..]]);
                if (outcome != ProviderCall.Failed && outcome != call.Expected)
                {
                    wrong.Add($"response {i} '{body}': '{outcome}'");
                }
            }
        }

        Assert.That(wrong, Is.Empty, string.Join('\n', wrong));
    }

    [TestCase("""{"success":false,"errors":[null]}""")]
    [TestCase("""{"success":false,"errors":[{"code":1,"error_chain":[null]}]}""")]
    public async Task A_malformed_DNS_error_is_a_failure(string body) =>
        Assert.That(await RunAsync(Calls["CloudflareServiceDomain.ListAsync"], [body]), Is.EqualTo(ProviderCall.Failed));

    [Test]
    public async Task A_malformed_observer_error_is_no_verdict([Values("null", "7", "{}", "[]")] string error)
    {
        ProviderCall call = Calls["CheckHostSource.LookAsync"];
        Assert.That(await RunAsync(call, [call.Responses[0], $$"""{"m":[{"error":{{error}}}]}"""]), Is.EqualTo(ProviderCall.Failed));
    }

    private async Task<string> RunAsync(ProviderCall call, string[] responses, string? thereafter = null)
    {
        using var stop = new CancellationTokenSource();
        int requests = 0;
        _provider.Respond = (_, _) =>
        {
            int index = Interlocked.Increment(ref requests) - 1;
            if (index < responses.Length)
            {
                return (responses[index].Length == 0 ? 204 : 200, responses[index]);
            }

            // A bot listens until it is cancelled. Other calls must end by themselves.
            if (index >= MaxRequests || (thereafter is null && call.Expected == StillAsking))
            {
                stop.Cancel();
            }

            return thereafter is null ? (500, "") : (200, thereafter);
        };
        try
        {
            return await call.RunAsync(_provider, stop.Token);
        }
        catch (Exception error)
        {
            return error switch
            {
                _ when error.GetType() == FailureOf(call.Client) => ProviderCall.Failed,
                OperationCanceledException when stop.IsCancellationRequested => StillAsking,
                _ => $"{error.GetType().Name}: {error.Message}",
            };
        }
    }

    private static Type? FailureOf(Type client) =>
        client.IsAssignableTo(typeof(ICloud)) ? typeof(CloudException)
        : client.IsAssignableTo(typeof(IChat)) ? typeof(ChatException)
        : client.IsAssignableTo(typeof(ICertificateAuthority)) ? typeof(CertificateAuthorityException)
        : client.IsAssignableTo(typeof(IDnsZones)) ? typeof(DnsException)
        : client.IsAssignableTo(typeof(IServiceDomain)) || client.IsAssignableTo(typeof(ITextRecords)) ? typeof(DnsException)
        : client.IsAssignableTo(typeof(IDnsTokenCheck)) ? typeof(DnsException)
        : null;
}
