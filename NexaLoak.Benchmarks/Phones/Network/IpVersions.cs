namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>The kinds of address that a machine has.</summary>
[Flags]
internal enum IpVersions
{
    Ipv4 = 1,
    Ipv6 = 2,
    DualStack = Ipv4 | Ipv6,
}
