using FsCheck;
using FsCheck.Fluent;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Reports of TCP statistics and ratings of servers, valid and invalid.</summary>
internal static class QualityCommandGenerator
{
    public static Gen<Command> Quality() =>
        from server in Gen.Elements("n1", "n2", "n3", "")
        from network in Gen.Elements("AS1", "AS2", "*", "", "two\nlines")
        from far in Gen.Elements(0, 0, FleetBuilder.Time, -1)
        from slow in Gen.Elements(0, FleetBuilder.Time)
        from number in Gen.Elements(0U, 20U, 101U)
        from isReport in Gen.Elements(false, true)
        let rating = new NetworkRating
        {
            Network = network,
            FarUntilUnixMs = far,
            SlowUntilUnixMs = slow,
        }
        let ratings = new ServerRatings
        {
            Node = server,
            Ratings = { rating, rating },
            RefusedPercent = number,
        }
        let quality = new NetworkQuality { Network = network, Clients = number }
        select isReport
            ? new Command { ReportQuality = new ReportQuality { Networks = { quality, quality } } }
            : new Command { RateServers = new RateServers { Servers = { ratings } } };
}
