using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Probe;

/// <summary>Reads the list of servers that a probe agent gets. A compromised server must not be able to stop the agent with it.</summary>
internal static class ProbeList
{
    /// <summary>The list without its malformed entries; <c>null</c> if the response is not a list, or was cut off.</summary>
    public static ProbeWork? Read(byte[] body)
    {
        try
        {
            ProbeWork sent = ProbeWork.Parser.ParseFrom(body);
            var list = new ProbeWork
            {
                IsRestricted = sent.IsRestricted,
                OtherName = DomainName.TryParse(sent.OtherName, out string other) ? other : "",
                ReservePort = sent.ReservePort <= ushort.MaxValue ? sent.ReservePort : 0,
            };
            list.Servers.AddRange(sent.Servers.Where(IsValid).Take(FleetLimits.Nodes));
            list.PrivateServers.AddRange(sent.PrivateServers.Where(IsValid).Take(FleetLimits.Nodes));
            list.Names.AddRange(
                sent.Names.Where(name => DomainName.TryParse(name, out string read) && read == name).Take(FleetLimits.ServedNames)
            );
            return list;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static bool IsValid(ProbeTarget target) =>
        FleetRules.IsName(target.Node) && FleetRules.IsAddress(target.Address) && FleetRules.IsPort(target.Port);
}
