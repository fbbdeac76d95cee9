namespace NexaLoak.Tests.Orchestrator.Compatibility.EtherGuard;

/// <summary>The file of a network as EtherGuard's documentation shows it.</summary>
internal static class GenSuper
{
    /// <summary>Word for word, without the blanks at the beginning of lines, which get lost when people copy it.</summary>
    public const string Text = """
        Config output dir: /tmp/eg_gen
        ConfigTemplate for super node: ""
        ConfigTemplate for edge node: ""
        Network name: eg_net
        Super Node:
        Listen port: 3456
        EdgeAPI prefix: /eg_net/eg_api
        Endpoint(IPv4)(optional): example.com
        Endpoint(IPv6)(optional): example.com
        Endpoint(EdgeAPI): http://example.com:3456/eg_net/eg_api
        Edge Node:
        Node IDs: "[1~10,11,19,23,29,31,55~66,88~99]"
        MacAddress prefix: "" # 留空隨機產生
        IPv4 range: 192.168.76.0/24 # IP的部分可以直接省略沒關係
        IPv6 range: fd95:71cb:a3df:e586::/64 # 這個欄位唯一的目的只是在啟動以後,調用ip命令,幫tap接口加個ip
        IPv6 LL range: fe80::a3df:0/112 # 和VPN本身運作完全無關
        """;
}
