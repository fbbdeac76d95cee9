using System.Collections.Specialized;
using System.Web;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A VLESS or Hysteria2 link as an app reads it.</summary>
internal sealed class ShareLink(string text)
{
    private readonly Uri _url = new(text);

    public bool IsHysteria => _url.Scheme == "hysteria2";

    public string Host => _url.IdnHost;

    public int Port => _url.Port;

    public string Id => _url.UserInfo;

    private NameValueCollection Query => field ??= HttpUtility.ParseQueryString(_url.Query);

    public string this[string parameter] => Query[parameter] ?? "";
}
