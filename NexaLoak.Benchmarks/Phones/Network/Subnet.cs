namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>
/// The addresses of a link between the router and one host. Xray refuses private and documentation ranges, so they look public. No
/// namespace has a route to their real owners.
/// </summary>
internal sealed record Subnet(int Provider, int Number, IpVersions Versions)
{
    /// <summary>The name of the interface at both ends.</summary>
    public string Interface => $"link{Provider}-{Number}";

    public string Ipv4 => $"{Ipv4Prefix}2";

    public string Ipv6 => $"{Ipv6Prefix}2";

    private string Ipv4Prefix => $"{Provider}.{Number / 256}.{Number % 256}.";

    private string Ipv6Prefix => $"2a0f:{Provider}:{Number}::";

    /// <summary>Gives both interfaces their addresses, and the host its default routes.</summary>
    public async Task ConfigureAsync(NetworkNamespace router, NetworkNamespace host, string congestionControl)
    {
        (string Prefix, string Suffix)[] families =
        [
            .. Versions.HasFlag(IpVersions.Ipv4) ? [(Ipv4Prefix, "/24")] : Array.Empty<(string, string)>(),
            .. Versions.HasFlag(IpVersions.Ipv6) ? [(Ipv6Prefix, "/64 nodad")] : Array.Empty<(string, string)>(),
        ];
        await router.RunAsync(SetUp(1));
        await host.RunAsync(
            SetUp(2) + string.Concat(families.Select(one => $"ip route replace default via {one.Prefix}1 congctl {congestionControl}\n"))
        );

        string SetUp(int end) =>
            $"ip link set {Interface} txqueuelen 4000 up\n"
            + string.Concat(families.Select(one => $"ip address add {one.Prefix}{end}{one.Suffix} dev {Interface}\n"));
    }
}
