using System.Net;
using System.Text;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Up.Panels;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>The subscription server of a <see cref="SamplePanel"/>. The links have the spelling of Marzban 0.8.</summary>
internal sealed class SampleSubscriptions : IPanelNetwork
{
    /// <summary>The links to the two inbounds. ID, NAME and the Shadowsocks KEY stand for the customer's.</summary>
    public const string Reality =
        "vless://ID@203.0.113.1:443?security=reality&type=tcp&headerType=&flow=xtls-rprx-vision&path=&host=&sni=www.gstatic.com&fp=chrome"
        + "&pbk=daKK9_SeRHFiYxVZ_MP9Jp05eLmajwx_daYwx-BsO0Y&sid=9f";

    public const string WebSocket =
        "vless://ID@panel.example.com:8443?security=tls&type=ws&headerType=&path=%2Fstream&host=&sni=panel.example.com&fp=chrome";

    private const int MinHardwareIdLength = 6;

    public string[] Links { get; set; } = [$"{Reality}#Reality", $"{WebSocket}#WS"];

    public Dictionary<string, string> Headers { get; } = [];

    /// <summary>Gives the body for a user agent; <c>null</c> for the links.</summary>
    public Func<string, string?> Body { get; set; } = _ => null;

    /// <summary>Gives the answer for a user's name and a user agent; <c>null</c> for the usual one.</summary>
    public Func<string, string, HttpResponseMessage?> Override { get; set; } = (_, _) => null;

    /// <summary>The users whose tokens it accepts.</summary>
    public PanelUser[] Users { private get; set; } = [];

    /// <summary>The limit on hardware IDs for each token that has one, as in 3x-ui 3.7.</summary>
    public Dictionary<string, long> HardwareLimits { get; } = [];

    /// <summary>The hardware IDs that have taken a slot.</summary>
    public HashSet<(string Token, string Id)> Slots { get; } = [];

    /// <summary>The user of each request.</summary>
    public List<string> Asked { get; } = [];

    public HttpMessageHandler ConnectTo(PanelSubscription listener) => new Handler(this);

    public Task<IPAddress[]> ResolveAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult<IPAddress[]>([IPAddress.Parse(name.StartsWith("own.", StringComparison.Ordinal) ? "203.0.113.1" : "198.51.100.7")]);

    private HttpResponseMessage Answer(HttpRequestMessage request)
    {
        string token = request.RequestUri!.Segments[^1];
        PanelUser user = Users.First(one => one.Record.PanelToken == token || one.Record.Name == SignedToken.Parse(token)?.Name);
        string agent = request.Headers.NonValidated["User-Agent"].ToString();
        Asked.Add(user.Record.Name);
        if ((Override(user.Record.Name, agent) ?? RefuseDevice(token, request)) is { } refusal)
        {
            return refusal;
        }

        string key = FleetUser.From(user.Record).CredentialFor(ProtocolCredentials.Shadowsocks2022);
        IEnumerable<string> links = Links
            .Where(link =>
                user.Inbounds.Count > 1
                || !(link.Contains("type=ws", StringComparison.Ordinal) || link.EndsWith("#Other", StringComparison.Ordinal))
            )
            .Select(link =>
                link.Replace("ID@", $"{user.Record.Id}@", StringComparison.Ordinal)
                    .Replace("KEY@", $"{Uri.EscapeDataString(key)}@", StringComparison.Ordinal)
                    .Replace("NAME", user.Record.Name, StringComparison.Ordinal)
            );
        string body = Body(agent) ?? Convert.ToBase64String(Encoding.UTF8.GetBytes(string.Join('\n', links)));
        var response = new HttpResponseMessage { Content = new StringContent(body) };
        Headers.ToList().ForEach(header => response.Headers.TryAddWithoutValidation(header.Key, header.Value));
        return response;
    }

    private HttpResponseMessage? RefuseDevice(string token, HttpRequestMessage request)
    {
        string id = request.Headers.TryGetValues("X-HWID", out IEnumerable<string>? values) ? values.First().Trim() : "";
        if (!HardwareLimits.TryGetValue(token, out long limit) || Slots.Contains((token, id)))
        {
            return null;
        }

        if (id.Length >= MinHardwareIdLength && Slots.Count(slot => slot.Token == token) < limit)
        {
            Slots.Add((token, id));
            return null;
        }

        string reason = id.Length < MinHardwareIdLength ? "X-Hwid-Not-Supported" : "X-Hwid-Max-Devices-Reached";
        return new(HttpStatusCode.NotFound) { Headers = { { "X-Hwid-Active", "true" }, { reason, "true" } } };
    }

    private sealed class Handler(SampleSubscriptions server) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(server.Answer(request));
    }
}
