using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Presets;

/// <summary>The values of the REALITY preset on which links and clients depend.</summary>
/// <param name="Target">The site that is imitated.</param>
/// <param name="ServerNames">The names that clients ask for.</param>
/// <param name="ShortIds">The short IDs that clients present.</param>
/// <param name="Path">The path of XHTTP.</param>
/// <param name="MinClientVersion">The oldest client that is admitted; <c>null</c> for Xray's default.</param>
internal sealed partial record RealityOptions(
    string Target,
    IReadOnlyList<string> ServerNames,
    IReadOnlyList<string> ShortIds,
    string Path,
    string? MinClientVersion
)
{
    private const string OwnSite = Inbound.OwnSite;
    private const string OwnDomain = "${domain}";
    private const int MaxHostLength = 253;

    /// <summary>Whether the target is the node's own TLS site.</summary>
    public bool IsOwnSite => Target == OwnSite;

    /// <summary>Whether the preset has the <see cref="PresetReserves"/>, which earlier versions refuse.</summary>
    public bool HasReserves { get; init; }

    /// <summary>The port of the template's reserves; <c>null</c> if it has none.</summary>
    public int? ReservePort { get; init; }

    /// <summary>The values of a template, with defaults and new random ones for those that it lacks.</summary>
    public static RealityOptions From(JsonObject template, Func<string> randomHex)
    {
        JsonObject reality = FrontIn(template)?.Reality ?? [];
        string? path = template
            .Inbounds.Where(inbound => inbound.Transport.Name == "xhttp")
            .Select(inbound => inbound.TransportSettings.Text("path"))
            .FirstOrDefault(text => text is not null);
        return new RealityOptions(
            TargetIn(template),
            reality.List("serverNames") ?? [OwnDomain],
            reality.List("shortIds") ?? [randomHex()],
            path ?? $"/{randomHex()}",
            reality.Text("minClientVer")
        )
        {
            ReservePort = template.Inbounds.FirstOrDefault(AddedReserves.IsRealityReserve)?.FixedPort,
        };
    }

    /// <summary>The <see cref="Target"/> of a template.</summary>
    public static string TargetIn(JsonObject template) =>
        FrontIn(template) is { HasThirdPartyTarget: true } front ? front.Target! : OwnSite;

    /// <summary>These values with the operator's choice of a target.</summary>
    /// <param name="target">HOST, HOST:PORT or "own"; <c>null</c> to keep the target.</param>
    /// <param name="ownNames">The names that resolve to the fleet.</param>
    /// <exception cref="OperatorException">It is malformed, or the fleet itself.</exception>
    public RealityOptions WithTarget(string? target, IEnumerable<string> ownNames)
    {
        if (target is null or "own")
        {
            return target is null || IsOwnSite ? this : this with { Target = OwnSite, ServerNames = [OwnDomain] };
        }

        Match match = HostAndPort().Match(target.ToLowerInvariant());
        string host = match.Groups["host"].Value;
        uint port = match.Groups["port"].Success ? uint.Parse(match.Groups["port"].ValueSpan, CultureInfo.InvariantCulture) : 443;
        if (!match.Success || host.Length > MaxHostLength || !FleetRules.IsPort(port))
        {
            throw OperatorException.Invalid(
                "The target is not a host name. Give one such as www.example.org or www.example.org:8443, "
                    + "without https:// or a path, or 'own' for the node's own site. An IP address does not work."
            );
        }

        if (ownNames.Any(name => host == name || host.EndsWith($".{name}", StringComparison.Ordinal)))
        {
            throw OperatorException.Invalid($"{host} is this fleet, so REALITY would connect to itself in a loop. Use the target 'own'.");
        }

        string address = string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");
        return address == Target ? this : this with { Target = address, ServerNames = [host] };
    }

    /// <summary>The same with the operator's choice about older clients: "allow", "refuse", or <c>null</c> to keep it.</summary>
    public RealityOptions WithOlderClients(string? choice) =>
        choice is null ? this : this with { MinClientVersion = choice == "allow" ? "1.0.0" : null };

    private static Inbound? FrontIn(JsonObject template) =>
        template.Inbounds.FirstOrDefault(inbound => inbound.Reality is not null && !AddedReserves.IsRealityReserve(inbound));

    [GeneratedRegex(@"\A(?<host>(?:[a-z0-9][a-z0-9-]{0,62}\.)*[a-z][a-z0-9-]{0,62})(?::(?<port>[0-9]{1,5}))?\z")]
    private static partial Regex HostAndPort();
}
