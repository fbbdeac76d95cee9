using System.Globalization;
using System.Text;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>
/// Writes what HAProxy is started by: a pure function. It names no server. Each backend has empty places that are filled while it runs, so nothing that happens to the fleet needs another start.
/// </summary>
internal static class EdgeConfiguration
{
    /// <summary>The backend with all servers.</summary>
    public const string Everywhere = "all";

    /// <summary>Servers that it has room for.</summary>
    public const int PlacesEverywhere = 256;

    /// <summary>Countries that there is room for.</summary>
    public const int Countries = 64;

    /// <summary>Servers of one country that there is room for.</summary>
    public const int PlacesInCountry = 16;

    /// <summary>The name of a country's backend.</summary>
    /// <param name="number">From 0.</param>
    public static string BackendOf(int number) => string.Create(CultureInfo.InvariantCulture, $"country{number}");

    /// <summary>The name of a place in a backend.</summary>
    /// <param name="number">From 0.</param>
    public static string PlaceOf(int number) => string.Create(CultureInfo.InvariantCulture, $"place{number + 1}");

    /// <summary>The configuration.</summary>
    /// <param name="settings">What the operator wants.</param>
    /// <param name="socket">Where HAProxy takes commands.</param>
    /// <param name="map">The file, empty at first, by which names lead to countries.</param>
    public static string Write(EdgeSettings settings, string socket, string map)
    {
        // An entry server forwards whatever the exits serve on the port, also a fragmented ClientHello. It keeps a user on one exit,
        // because XHTTP spreads a session over connections. Its checks cross a border, where packets get lost.
        // No proxy sends the PROXY protocol, because the exits serve direct clients on the same port.
        (string balance, string accepted, string route, int fall) = settings.IsEntry
            ? ("source\n  hash-type consistent", "req.len gt 0", $"default_backend {Everywhere}", 5)
            : ("leastconn", "req.ssl_hello_type 1", $"use_backend %[req.ssl_sni,lower,map({map},{Everywhere})]", 2);

        // It keeps its user: the kernel ends a child together with this process only while that stays the same.
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $$"""
            global
              stats socket {{socket}} mode 660 level admin

            defaults
              mode tcp
              timeout connect 1s
              timeout client 5m
              timeout server 5m
              timeout tunnel 2h
              timeout check 1s
              retries 3
              option redispatch 1
              balance {{balance}}

            frontend door
              bind {{settings.Listen}}{{(settings.AlsoListen is { } second ? $",{second}" : "")}}
              stick-table type ip size 100k expire 1m store gpc0,gpc0_rate(10s)
              tcp-request connection track-sc0 src
              acl excess sc0_gpc0_rate ge {{settings.MostPerClient}}
              tcp-request inspect-delay 3s
              tcp-request content reject unless { {{accepted}} }
              tcp-request content {{(settings.RejectsExcess ? "reject if excess" : "accept if excess WAIT_END")}}
              tcp-request content sc-inc-gpc0(0)
              {{route}}

            """);
        Append(text, Everywhere, PlacesEverywhere, fall);
        for (int country = 0; country < (settings.IsEntry ? 0 : Countries); country++)
        {
            Append(text, BackendOf(country), PlacesInCountry, fall);
        }

        return text.ToString();
    }

    private static void Append(StringBuilder text, string backend, int places, int fall) => text.Append(
        CultureInfo.InvariantCulture,
        $"\nbackend {backend}\n  server-template place 1-{places} 127.0.0.1:1 check inter 1s fall {fall} rise 1 disabled\n");
}
