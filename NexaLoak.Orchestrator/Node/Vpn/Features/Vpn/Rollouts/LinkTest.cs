using System.Net;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>Uses customers' links and subscription URLs on this server, whichever program has the ports.</summary>
internal sealed class LinkTest(VpnSite site, VpnConfigurator configurator, FleetState state, IHeldLinkCheck? client = null)
{
    public const int MaxLinks = 20;
    public const string Works = "works";
    public const string Untrusted = "untrusted";
    public const string Untested = "untested";

    private const string Fails = "fails";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static readonly ApiOperation<LinkTestRequest, LinkTestResponse> Operation = new(
        VpnOperations.Json,
        "testLinks",
        "POST /vpn/link-tests",
        Scopes.Admin,
        "Load a page through users' links, or fetch their subscriptions, at this server.",
        (request, context) =>
        {
            // It connects to any port of this machine.
            context.RequireMayRunPrograms("POST /vpn/link-tests");
            return context.Get<LinkTest>().RunAsync(request.Links, context.Cancellation);
        }
    );

    private async Task<LinkTestResponse> RunAsync(IReadOnlyList<string> links, CancellationToken cancellationToken)
    {
        if (links.Count > MaxLinks)
        {
            throw OperatorException.Invalid($"One request can test {MaxLinks} links. Send the others in another.");
        }

        IPAddress address = site.ReachableAs(configurator.AddressIn(state.View.Fleet));
        ClientServer[] entries =
        [
            .. from link in links.Index()
            let entry = ShareLink.Parse(link.Item)
            where entry is not null
            select entry with
            {
                Title = $"link-{link.Index}",
                Host = address.ToString(),
            },
        ];
        IReadOnlyList<EndToEndResult> loaded = client is null ? [] : await client.RunAsync(entries, cancellationToken);
        return new LinkTestResponse(await Task.WhenAll(links.Select(TestAsync)));

        async Task<string> TestAsync(string link, int index) =>
            Uri.TryCreate(link, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https"
                ? await SubscriptionCheck.RunAsync(url, url.IsLoopback ? IPAddress.Loopback : address, Timeout, cancellationToken) switch
                {
                    [{ Failure: "" }, var certificate] => certificate.Failure.Length == 0 ? Works : Untrusted,
                    _ => Fails,
                }
                : loaded.FirstOrDefault(result => result.Inbound == $"link-{index}") switch
                {
                    null => Untested,
                    { Failure: "" } => Works,
                    _ => Fails,
                };
    }
}
