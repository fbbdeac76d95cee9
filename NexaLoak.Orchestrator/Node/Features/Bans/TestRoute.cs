using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>The port, name and page with which observers test the servers under the current VPN config.</summary>
/// <param name="Port">The port; <c>null</c> for each server's VPN port.</param>
/// <param name="Name">The name in the handshake.</param>
/// <param name="Page">The path of the page; empty if the observer only connects.</param>
/// <param name="IsTls">Whether the port speaks TLS.</param>
/// <param name="OtherName">The name for comparison. A site that REALITY imitates may refuse all but its own.</param>
internal sealed record TestRoute(int? Port, string Name, string Page, bool IsTls, string OtherName)
{
    /// <summary>
    /// A probe reports through the page, so it follows the page to another port. All other observers test the port that users need, and
    /// load the page only if that port has it behind TLS.
    /// </summary>
    public static TestRoute For(string observerKind, FleetData fleet, IServedPort? served, string domain)
    {
        bool isProbe = observerKind == Observer.Probe;
        (int Port, bool IsTls)? other = isProbe ? served?.OtherPagePort : null;
        bool isTls = other?.IsTls ?? served?.IsTls ?? true;
        string page = isProbe || (isTls && served is { HasPage: true }) ? fleet.Bans.Page : "";
        return new TestRoute(other?.Port, fleet.MainName(domain), page, isTls, served?.ForeignName ?? PageAddress.OtherName);
    }

    /// <summary>The test of one server. The fleet's name would reveal a private one, so observers only connect to it.</summary>
    public ReachTarget To(FleetData fleet, FleetNode node, bool isExitView = false) =>
        Disclosure.HidesDomain(fleet, node.Name, isExitView)
            ? new ReachTarget(node.Name, node.Address, node.ServicePort)
            : new ReachTarget(node.Name, node.Address, Port ?? node.ServicePort) { Domain = Name, Page = Page };
}
